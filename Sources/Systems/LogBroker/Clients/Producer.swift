import Determinism
import Histories
import ProtocolKit

/// The part of an application that writes: batches, a few at a time, again and again until they are there.
struct Producer: Sendable {
  /// How it writes.
  struct Settings: Sendable {
    let acknowledgement: Acknowledgement
    /// Whether partitions can tell what is sent again.
    let isIdempotent: Bool
    /// How many batches may be under way, counted from the first that is not confirmed.
    let inFlight: Int
    /// How many records a batch has at the most.
    var batchSize: Int
    /// After how long a batch is sent again.
    let timeout: Nanoseconds
    /// Whether requests travel on ordered connections.
    var isOrdered: Bool = false
    /// Whether it goes on in a new epoch where a partition has lost batches that it had acknowledged (KIP-360).
    var outlivesLosses: Bool = false
  }

  /// A batch on its way.
  private struct Delivery: Sendable {
    enum Stage: Sendable {
      case waiting
      case sent(LocalTime, to: NodeID)
      case done(Offset?)
    }

    /// The same however often it is sent.
    let request: RequestID
    let partition: PartitionID
    var batch: RecordBatch
    var stage = Stage.waiting
    /// How often it was out of order although all earlier batches of its partition were acknowledged.
    var gaps: Int = 0

    var isDone: Bool { if case .done = stage { true } else { false } }
  }

  private let id: ProducerID
  /// The name under which it writes in transactions; nil if it does not.
  private let transactional: TransactionalID?
  private let settings: Settings
  private let brokers: Membership
  private var epoch = ProducerEpoch.zero
  private var requests: RequestCounter
  /// The number of the next record for each partition, in this epoch.
  private var sequences = SortedMap<PartitionID, UInt64>()
  /// The partitions that are in a later epoch than `epoch`, because they have lost batches.
  private var bumped: SortedMap<PartitionID, ProducerEpoch> = SortedMap()
  /// Who leads each partition, for all that it was told.
  private var leaders = SortedMap<PartitionID, NodeID>()
  private var deliveries: [Delivery] = []
  /// The place of the first delivery that is not done.
  private var first: Int = 0
  private var redirects: RedirectBudget = RedirectBudget()
  private var connections: ClientConnections

  /// Creates one life of a producer; no two lives of any share an identity.
  init(
    id: ProducerID, transactional: TransactionalID? = nil, settings: Settings, brokers: Membership,
    incarnation: Int
  ) {
    (self.id, self.transactional) = (id, transactional)
    (self.settings, self.brokers) = (settings, brokers)
    requests = RequestCounter(incarnation: incarnation)
    connections = ClientConnections(
      .producer, incarnation: incarnation, isOrdered: settings.isOrdered)
  }

  /// Whether everything that it was given is written.
  var isDone: Bool { first == deliveries.count }

  /// Begins to write records, each to its partition, in this order.
  mutating func write(
    _ records: [(partition: PartitionID, record: Record)], _ effects: inout Effects<LogMessage>
  ) {
    (deliveries, first) = ([], 0)
    for (partition, record) in records {
      if let last = deliveries.lastIndex(where: { $0.partition == partition }),
        deliveries[last].batch.records.count < settings.batchSize
      {
        deliveries[last].batch.records.append(record)
      } else {
        deliveries.append(
          Delivery(
            request: requests.next(), partition: partition, batch: RecordBatch(records: [record])))
      }
    }
    if settings.isIdempotent { for place in deliveries.indices { stamp(place) } }
    send(&effects)
  }

  private mutating func stamp(_ place: Int) {
    let partition = deliveries[place].partition
    let sequence = sequences[partition] ?? 0
    deliveries[place].batch.producer = ProducerStamp(
      id: id, epoch: bumped[partition] ?? epoch, sequence: sequence, transactional: transactional)
    sequences[partition] = sequence + UInt64(deliveries[place].batch.records.count)
  }

  /// Sends what waits, as far as the window lets it.
  private mutating func send(_ effects: inout Effects<LogMessage>) {
    for place in first..<deliveries.count {
      // Whatever comes again must be among the last batches that its partition recognises.
      guard place < first + settings.inFlight else { return }
      guard case .waiting = deliveries[place].stage else { continue }
      let delivery = deliveries[place]
      let request = ProduceRequest(
        id: delivery.request, partition: delivery.partition,
        acknowledgement: settings.acknowledgement, batch: delivery.batch)
      let broker: NodeID = leader(of: delivery.partition)
      connections.send(.produce(request), to: broker, &effects)
      deliveries[place].stage = .sent(effects.now, to: broker)
      if settings.acknowledgement == .none { finish(place, at: nil) }
    }
  }

  private mutating func finish(_ place: Int, at base: Offset?) {
    deliveries[place].stage = .done(base)
    while first < deliveries.count, deliveries[first].isDone { first += 1 }
  }

  private func leader(of partition: PartitionID) -> NodeID {
    leaders[partition] ?? brokers.wrapping(partition.place)
  }

  /// Whether it waits for an answer.
  func awaits(_ reply: ProduceReply) -> Bool {
    deliveries[first...].contains { $0.request == reply.id && !$0.isDone }
  }

  /// Hears what became of a batch; returns whether it is worth to wait a little and to try again.
  mutating func hear(_ reply: ProduceReply, _ effects: inout Effects<LogMessage>) -> Bool {
    guard
      let place = deliveries[first...].firstIndex(where: { $0.request == reply.id && !$0.isDone })
    else { return false }
    switch reply.outcome {
    case .written(let base): finish(place, at: base)
    case .notLeader(let hint?) where hint != leader(of: deliveries[place].partition):
      leaders[deliveries[place].partition] = hint
      deliveries[place].stage = .waiting
      guard redirects.spend() else { return true }
    case .notLeader:
      leaders[deliveries[place].partition] = brokers.choose(effects.choose())
      deliveries[place].stage = .waiting
      return true
    case .outOfOrder where settings.outlivesLosses:
      deliveries[place].stage = .waiting
      bridgeGap(before: place, &effects)
      return true
    case .tooFewInSync, .outOfOrder, .fenced, .busy:
      deliveries[place].stage = .waiting
      return true
    }
    send(&effects)
    return false
  }

  /// Numbers a partition's open batches anew once the first of them keeps being refused as out of order.
  ///
  /// One refusal proves nothing: it may answer an attempt that overtook the batch before it.
  private mutating func bridgeGap(before place: Int, _ effects: inout Effects<LogMessage>) {
    let partition: PartitionID = deliveries[place].partition
    let open: [Int] = deliveries.indices.filter {
      deliveries[$0].partition == partition && !deliveries[$0].isDone
    }
    guard open.first == place else { return }
    deliveries[place].gaps += 1
    guard deliveries[place].gaps >= 3 else { return }
    effects.note("the producer finds a gap in its sequence for \(partition), and bumps its epoch")
    (bumped[partition], sequences[partition]) = ((bumped[partition] ?? epoch).next, nil)
    for index in open {
      stamp(index)
      (deliveries[index].stage, deliveries[index].gaps) = (.waiting, 0)
    }
  }

  /// Sends again what no broker has answered for too long, perhaps to another broker.
  mutating func retry(_ effects: inout Effects<LogMessage>) {
    redirects.refill()
    for place in deliveries.indices {
      guard case .sent(let time, _) = deliveries[place].stage,
        effects.now - time >= settings.timeout
      else { continue }
      effects.mark("client-retried")
      effects.note(
        """
        the producer times out and retries \(deliveries[place].batch.records.inWords) for \
        \(deliveries[place].partition.description)
        """)
      leaders[deliveries[place].partition] = brokers.choose(effects.choose())
      deliveries[place].stage = .waiting
    }
    send(&effects)
  }

  /// Moves to the connection that a broker names, and sends again what the reset has cut off.
  mutating func reconnect(
    to broker: NodeID, on connection: ConnectionID, resending: Bool = true,
    _ effects: inout Effects<LogMessage>
  ) {
    guard connections.reconnect(to: broker, on: connection), resending else { return }
    for place in deliveries.indices {
      guard case .sent(_, broker) = deliveries[place].stage else { continue }
      effects.mark("client-retried")
      effects.note(
        """
        the producer reconnects and retries \(deliveries[place].batch.records.inWords) for \
        \(deliveries[place].partition.description)
        """)
      deliveries[place].stage = .waiting
    }
    send(&effects)
  }

  /// How long to wait for answers after a retry.
  ///
  /// On a connection each request has a timeout of its own, as in Kafka. Otherwise one period serves all of them.
  func patience(at now: LocalTime) -> Nanoseconds {
    guard settings.isOrdered else { return settings.timeout }
    return deliveries.reduce(settings.timeout) { least, delivery in
      guard case .sent(let time, _) = delivery.stage else { return least }
      return min(least, settings.timeout - (now - time))
    }
  }

  /// What was written, with the offsets as far as they are known.
  var written: [WrittenRecord] {
    deliveries.flatMap { delivery in
      let base: Offset? = if case .done(let base) = delivery.stage { base } else { nil }
      return delivery.batch.records.enumerated().map { place, record in
        (delivery.partition, record, base.map { $0.advanced(by: place) })
      }
    }
  }

  /// Gives up what is not written: it may still come to be, but not after anything that is sent later.
  mutating func giveUp() { begin(in: epoch.next) }

  /// Begins to count anew, in another epoch.
  mutating func begin(in epoch: ProducerEpoch) {
    (deliveries, first) = ([], 0)
    guard epoch != self.epoch else { return }
    self.epoch = epoch
    sequences.removeAll()
  }
}

import Determinism
import ProtocolKit

/// A broker: it has copies of partitions, leads some of them, and follows the leaders of the others.
///
/// Who leads and who is in sync is decided by the controllers. Followers fetch, and so tell what they have.
struct Broker: StateMachine {
  typealias Message = LogMessage
  typealias Configuration = BrokerConfiguration

  /// What a broker waits for.
  enum Timer: UInt64, Sendable {
    /// Time to say that it lives, and to look after waiting requests.
    case tick = 1
  }

  let id: NodeID
  let configuration: BrokerConfiguration
  /// How often it was started before.
  let incarnation: Int
  /// The release that runs.
  let release: UInt64
  var replicas: ContiguousArray<Replica>
  /// Who leads what, as the controller said last.
  private(set) var cluster = ClusterImage()
  var requests: RequestCounter
  /// The groups, while it leads the partition in which they are kept.
  var coordinator: GroupCoordinator?
  /// How transactions end, while it leads the partition in which that is kept.
  var transactions: TransactionCoordinator?
  /// What producers have sent without wanting an answer, to partitions that have had no leader yet.
  var early: [(request: ProduceRequest, client: NodeID)] = []

  /// The release that has written to the disk last; nil if the disk is new.
  private let format: UInt64?
  /// Whether a new disk stays blank until the controller knows of it: else a restart would hide the loss.
  private var awaitsFormat: Bool
  /// Where the journal begins, and whether it is written anew.
  var journalBegin: JournalPosition
  var shortening = JournalCompaction()
  /// The controller that it talks to, and when that one was heard.
  private var controller: (node: NodeID, heardAt: LocalTime?)
  private var connections: BrokerConnections
  private var gate = PromiseGate<Message>()
  private var syncRequested = JournalPosition.start
  private var flushedAt: LocalTime?

  var defects: LogBrokerDefects { configuration.defects }

  /// Creates a broker from what survived in its journal.
  init(
    id: NodeID, configuration: BrokerConfiguration, recovery: Recovery
  ) throws(RecoveryFailure) {
    self.id = id
    self.configuration = configuration
    (incarnation, release) = (recovery.incarnation, UInt64(recovery.version))
    requests = RequestCounter(incarnation: recovery.incarnation)
    connections = BrokerConnections(incarnation: recovery.incarnation)
    controller = (configuration.controllers.wrapping(id.denseIndex), nil)
    var replicas = ContiguousArray(
      configuration.partitions.filter { configuration.replicas(of: $0).contains(id) }
        .map { Replica(of: $0, segmentSize: configuration.segmentSize) })
    var format: UInt64?
    try recovery.replay(BrokerRecord.self) { record, _ in
      if case .formatted(let release) = record {
        format = release
        return release > UInt64(recovery.version)
          ? "the disk of release \(recovery.version), not \(release)" : nil
      }
      guard let partition = record.partition else { return nil }
      if case .removed = record {
        replicas.removeAll { $0.partition == partition }
        return nil
      }
      if !replicas.contains(where: { $0.partition == partition }) {
        replicas.append(Replica(of: partition, segmentSize: configuration.segmentSize))
      }
      for place in replicas.indices where replicas[place].partition == partition {
        replicas[place].recover(record)
      }
      return nil
    }
    self.replicas = replicas
    self.format = format
    awaitsFormat =
      format == nil && recovery.incarnation > 0 && configuration.flush == .beforeAnswer
      && !configuration.defects.contains(.formatsBeforeRegistering)
      && !configuration.defects.contains(.zombieInSync)  // which needs it to rejoin at once
    journalBegin = recovery.records.first?.position ?? .start
  }

  /// Whether it leads any partition.
  var isLeading: Bool { replicas.contains { $0.leadership != nil } }

  mutating func start(_ effects: inout Effects<Message>) {
    if effects.isNarrated, incarnation > 0 {
      for replica in replicas { effects.note(note(ofRecovering: replica)) }
    }
    if format != release, !awaitsFormat { effects.append(BrokerRecord.formatted(release: release)) }
    effects.observe(.replayed(replicas.map { ($0.partition, $0.log.outline) }))
    for replica in replicas {
      effects.observe(
        .opened(
          replica.partition, replica.log.epochs, end: replica.log.end, incarnation: incarnation))
      effects.observe(.recovered(replica.partition, watermark: replica.highWatermark))
    }
    tick(&effects)
    finishStep(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .cluster(let update): receive(update, &effects)
    case .produce(let request): receive(request, from: sender, &effects)
    case .fetch(let request): receive(request, from: sender, &effects)
    case .fetched(let reply): receive(reply, &effects)
    case .transaction(let request): receive(request, from: sender, &effects)
    case .transacted(let reply): receive(reply, &effects)
    case .marker(let marker): receive(marker, from: sender, &effects)
    case .marked(let marker): hear(marker, &effects)
    case .group(let request): receive(request, from: sender, &effects)
    case .framed(let frame, let request):
      let due = connections.receive(request, in: frame, from: sender, &effects)
      for request in due { receive(request, from: sender, &effects) }
    case .controllers, .change, .heartbeat, .produced, .grouped, .apply, .applied, .reset:
      break  // for everybody else
    }
    finishStep(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    tick(&effects)
    finishStep(&effects)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    gate.open(through: position, &effects)
    shortening.synced(position, &effects)
    for place in replicas.indices {
      replicas[place].synced(position)
      advance(place, &effects)
    }
    finishStep(&effects)
  }

  /// Ends every step: what was written gets synced, at once or when it is time.
  private mutating func finishStep(_ effects: inout Effects<Message>) {
    guard effects.journalEnd > syncRequested else { return }
    if configuration.flush == .inBackground, let last = flushedAt,
      effects.now - last < configuration.flushInterval
    {
      return
    }
    (syncRequested, flushedAt) = (effects.journalEnd, effects.now)
    for place in replicas.indices { replicas[place].flush(until: syncRequested) }
    effects.syncJournal()
  }

  /// Sends a message that says what this broker has: once that is on the disk, unless copies must do.
  mutating func promise(
    _ message: Message, to recipient: NodeID, _ effects: inout Effects<Message>
  ) {
    guard configuration.flush == .beforeAnswer else { return effects.send(message, to: recipient) }
    gate.promise(message, to: recipient, &effects)
  }

  /// The place of the copy of a partition; nil if this broker has none.
  func place(of partition: PartitionID) -> Int? {
    replicas.indices.first { replicas[$0].partition == partition }
  }
}

/// The broker as one of the cluster.
extension Broker {
  /// The epoch of this life; nil until the controller has registered it.
  var epoch: BrokerEpoch? {
    guard let known = cluster.brokers[id], known.incarnation == incarnation else { return nil }
    return known.epoch
  }

  private mutating func tick(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.tick, after: configuration.heartbeat)
    greetController(&effects)
    for place in replicas.indices {
      if replicas[place].leadership != nil {
        review(place, &effects)
      } else {
        serve(place, &effects)
        if replicas[place].isOverdue(at: effects.now, after: configuration.fetchTimeout) {
          fetch(place, &effects)
        }
      }
      noteWatermark(place, &effects)
    }
    connections.resetStalled(after: configuration.heartbeat, &effects)
    clean(&effects)
    lookAfterGroups(&effects)
    lookAfterTransactions(&effects)
  }

  /// Writes down how far records count, so that a restart does not begin from nothing.
  private mutating func noteWatermark(_ place: Int, _ effects: inout Effects<Message>) {
    let watermark = replicas[place].highWatermark
    guard watermark != replicas[place].notedWatermark else { return }
    replicas[place].notedWatermark = watermark
    effects.append(BrokerRecord.watermark(replicas[place].partition, watermark))
  }

  /// Asks the controller for a change of who is in sync.
  func askController(for proposal: InSyncProposal, _ effects: inout Effects<Message>) {
    effects.send(.change(.alterInSync(proposal)), to: controller.node)
  }

  /// Says that it lives, to another controller if this one is silent.
  private mutating func greetController(_ effects: inout Effects<Message>) {
    let heardAt = controller.heardAt ?? effects.now
    controller.heardAt = heardAt
    if effects.now - heardAt > configuration.heartbeat * 3 {
      controller = (configuration.controllers.choose(effects.choose()), effects.now)
    }
    if epoch == nil {
      // Only what is flushed before anybody hears of it is certainly there after a restart.
      let isComplete =
        configuration.flush == .beforeAnswer && (format != nil || incarnation == 0)
      let registration = ClusterMetadata.Command.register(
        id, incarnation: incarnation, release: release, isComplete: isComplete)
      promise(.change(registration), to: controller.node, &effects)
    }
    let heartbeat = Heartbeat(epoch: epoch ?? BrokerEpoch(0), seen: cluster.version)
    effects.send(.heartbeat(heartbeat), to: controller.node)
  }

  private mutating func receive(_ update: ClusterUpdate, _ effects: inout Effects<Message>) {
    if let leader = update.controller { controller = (leader, effects.now) }
    guard let image = update.image, image.version > cluster.version else { return }
    if release < BrokerRelease.tellsChanges {
      // It would take for all there is what only tells changes, so no controller sends it that.
      cluster = image
    } else {
      guard update.base <= cluster.version else { return }
      cluster.takeOver(image)
    }
    effects.observe(.adopted(cluster))
    // What was decided about an earlier life does not count for this one.
    guard epoch != nil else { return }
    if awaitsFormat { effects.append(BrokerRecord.formatted(release: release)) }
    awaitsFormat = false
    takeAndGivePartitions(&effects)
    for place in replicas.indices { obey(place, &effects) }
    let held: [(request: ProduceRequest, client: NodeID)] = early
    early = []
    for (request, client) in held { receive(request, from: client, &effects) }
  }

  /// Begins with empty copies of what it has got, and forgets what others have instead.
  private mutating func takeAndGivePartitions(_ effects: inout Effects<Message>) {
    for (partition, state) in cluster.partitions {
      let place = place(of: partition)
      if let place, !state.replicas.contains(id) {
        effects.mark("replica-removed")
        if replicas[place].leadership != nil { stepDown(place, &effects) }
        replicas.remove(at: place)
        effects.append(BrokerRecord.removed(partition))
        effects.observe(.removed(partition))
        effects.observe(.changed(partition, to: LogOutline(), at: effects.journalEnd))
      } else if place == nil, state.replicas.contains(id) {
        replicas.append(Replica(of: partition, segmentSize: configuration.segmentSize))
        effects.observe(.opened(partition, EpochCache(), end: .zero, incarnation: incarnation))
      }
    }
  }

  /// Leads or follows, as the controller says.
  private mutating func obey(_ place: Int, _ effects: inout Effects<Message>) {
    let known = replicas[place].state
    guard let state = cluster.partitions[replicas[place].partition], state.version > known.version
    else { return }
    replicas[place].state = state
    guard state.epoch == known.epoch, state.leader == known.leader else {
      if replicas[place].leadership != nil { stepDown(place, &effects) }
      replicas[place].fetching = nil
      if state.leader == id { return lead(place, &effects) }
      if state.leader != nil { follow(place, &effects) }
      return
    }
    replicas[place].leadership?.proposal = nil
    knowFollowers(place, at: effects.now)
    advance(place, &effects)
  }
}

extension Replica {
  /// Whether its last question has gone unanswered for so long, or it has none.
  fileprivate func isOverdue(at now: LocalTime, after patience: Nanoseconds) -> Bool {
    fetching.map { now - $0.askedAt > patience } ?? true
  }
}

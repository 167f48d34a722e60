import Determinism
import Histories
import ProtocolKit

/// Where a reader begins that knows no offset.
enum OffsetReset: String, Hashable, Sendable, CaseIterable {
  /// With the oldest record that is kept.
  case earliest
  /// With what is written from now on.
  case latest
  /// Nowhere by itself: its owner raises an error, and then seeks to the oldest record.
  case error = "none"
}

/// Reads one partition in order, from its leader.
struct PartitionReader: Sendable {
  /// A record with its place.
  struct Item: Sendable {
    let offset: Offset
    /// The epoch of the leader that wrote it.
    let epoch: LeaderEpoch
    let record: Record
  }

  let partition: PartitionID
  let isolation: Isolation
  /// Where it goes on if what it wants is not kept any more.
  private let reset: OffsetReset
  /// The next offset that it wants.
  private(set) var position: Offset
  /// The leader epoch of the record before that.
  private var lastEpoch: LeaderEpoch
  /// It passes over what comes before; nil until the first answer says where the latest records end.
  private var begin: Offset? = .zero
  /// A broker that it goes back to whenever there is nothing new; nil if only leaders answer.
  private var home: NodeID?
  private var leader: NodeID
  private var asked: (request: RequestID, at: LocalTime)?
  private var silence: Silence = Silence()

  /// Creates a reader that goes on behind a record of a leader epoch, and asks some broker first.
  init(
    of partition: PartitionID, from position: Offset, after epoch: LeaderEpoch,
    reset: OffsetReset = .earliest, isolation: Isolation = .uncommitted, asking broker: NodeID,
    home: NodeID? = nil
  ) {
    (self.partition, self.position, lastEpoch) = (partition, position, epoch)
    (self.reset, self.isolation, self.home, leader) = (reset, isolation, home, home ?? broker)
  }

  /// Creates a reader that knows no offset.
  init(
    of partition: PartitionID, from reset: OffsetReset = .earliest,
    isolation: Isolation = .uncommitted, asking broker: NodeID, home: NodeID? = nil
  ) {
    self.init(
      of: partition, from: .zero, after: .zero, reset: reset, isolation: isolation, asking: broker,
      home: home)
    if reset == .latest { begin = nil }
  }

  /// From when on `ask` sends a fetch.
  func nextFetch(patience: Nanoseconds, at now: LocalTime) -> LocalTime {
    asked.map { $0.at + patience } ?? now
  }

  /// Asks for what comes next, unless it waits for an answer.
  mutating func ask(
    as request: RequestID, wanting wanted: Int = 1, patience: Nanoseconds, failover: Failover?,
    _ effects: inout Effects<LogMessage>
  ) {
    if let asked, effects.now - asked.at < patience { return }
    asked = (request, effects.now)
    if let next = silence.ask(leader, at: effects.now, under: failover) {
      if home == leader { home = nil }
      leader = next
    }
    let fetch = FetchRequest(
      id: request, partition: partition, reader: .consumer, offset: position, lastEpoch: lastEpoch,
      isolation: isolation, wanted: wanted)
    effects.send(.fetch(fetch), to: leader)
  }

  /// Understands an answer, and returns the records in it; nil if it is none to the latest question.
  mutating func hear(
    _ reply: FetchReply, among brokers: Membership, _ effects: inout Effects<LogMessage>
  ) -> [Item]? {
    guard reply.partition == partition, reply.id == asked?.request else { return nil }
    asked = nil
    silence.end()
    switch reply.content {
    case .batches(let batches):
      if let home, batches.isEmpty { leader = home }
      return take(batches, of: reply, &effects)
    case .diverging(let common):
      effects.mark("consumer-rewound")
      effects.note(
        """
        the consumer finds \(partition) truncated, and moves from offset \(position) to \
        \(min(position, common.end))
        """)
      (position, lastEpoch, begin) = (min(position, common.end), common.epoch, .zero)
    case .outOfRange:
      effects.mark("records-missed")
      effects.note(
        """
        the consumer's offset \(position) of \(partition) is out of range: the log starts at \
        \(reply.start)
        """)
      let missed = position
      (position, lastEpoch) = (reply.start, .zero)
      if missed < position { effects.observe(.read(partition, missed..<position, [], isolation)) }
      if reset == .latest { begin = nil }
    case .beginning: break  // for followers
    case .notLeader(let hint):
      // Without a hint another broker may know; the question is asked again after a while.
      leader = hint ?? brokers.choose(effects.choose())
    }
    return []
  }

  /// Goes on behind the batches of an answer, and returns the records from where it begins.
  private mutating func take(
    _ batches: [RecordBatch], of reply: FetchReply, _ effects: inout Effects<LogMessage>
  ) -> [Item] {
    if begin == nil {
      effects.note("the consumer resets \(partition) to the latest offset, \(reply.highWatermark)")
    }
    let begin = begin ?? reply.highWatermark
    self.begin = begin
    let first = max(position, begin)
    var items: [Item] = []
    for batch in batches { take(batch, leavingOut: reply.aborted, into: &items) }
    if let first = items.first, first.offset < begin {
      let skipped = items.filter { $0.offset < begin }
      effects.note(
        """
        the consumer skips \(skipped.map(\.record).inWords.dropping) of \
        \(partition), below the latest offset \(begin) to which it was reset
        """)
      effects.observe(.consumer(.skips(skipped)))
      items.removeAll { $0.offset < begin }
    }
    if first < position { effects.observe(.read(partition, first..<position, items, isolation)) }
    return items
  }

  /// Goes on behind a batch, and adds its records if they are for applications.
  private mutating func take(
    _ batch: RecordBatch, leavingOut aborted: [ProducerStamp], into items: inout [Item]
  ) {
    defer { (position, lastEpoch) = (batch.end, batch.epoch) }
    let isAborted = aborted.contains {
      $0.id == batch.producer?.id && $0.epoch == batch.producer?.epoch
    }
    guard batch.marker == nil, !isAborted else { return }
    items.reserveCapacity(batch.records.count)
    for (place, record) in batch.records.enumerated()
    where batch.base.advanced(by: place) >= position {
      if case .removed = record.value { continue }
      items.append(Item(offset: batch.base.advanced(by: place), epoch: batch.epoch, record: record))
    }
  }
}

extension RecordBatch {
  /// The records, each with its place.
  var items: [PartitionReader.Item] {
    records.enumerated().map { place, record in
      PartitionReader.Item(offset: base.advanced(by: place), epoch: epoch, record: record)
    }
  }
}

extension Value {
  /// What a poll returns, as histories know it.
  static func polled(_ logs: [(partition: PartitionID, items: [PartitionReader.Item])]) -> Value {
    let answer = logs.map { partition, items in
      let pairs = items.map { item in
        Value.list([.integer(Int64(item.offset.number)), .integer(item.record.intent)])
      }
      return Value.list([partition.asValue, .list(pairs)])
    }
    return .list([.list([.keyword("poll"), .list(answer)])])
  }
}

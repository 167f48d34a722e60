import Determinism
import LogBroker
import ProtocolKit

/// A service's consumers: each partition's records are processed one at a time, in order and at least once.
struct Subscription: Sendable {
  private struct Feed: Sendable {
    var reader: Embedded<LogLink<LogReader, ApplicationMessage>>
    /// Fetched and not yet processed, the next one last.
    var backlog: [LogReader.Item] = []
    /// Where to resume after the record that is being processed.
    var current: LogReader.Position?
    /// The operation of the latest record.
    var operation: Token?
  }

  /// The journal record: where to resume in each partition.
  private struct Offsets: Hashable, BinaryCodable, Visitable {
    var positions: [LogReader.Position]

    init(partitions: Int) {
      positions = Array(repeating: LogReader.Position(), count: partitions)
    }

    init(from reader: inout ByteReader) throws(DecodingFailure) {
      positions = try reader.readList()
    }

    func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(positions) }
  }

  private let id: NodeID
  let partitions: [Int]
  private var feeds: SortedMap<Int, Feed> = SortedMap()
  private var processed: Offsets
  private var stored: Offsets
  private var compaction: JournalCompaction = JournalCompaction()

  init(
    id: NodeID, partitions: [Int], log: ReplicatedLog.Configuration, recovery: Recovery
  ) throws(RecoveryFailure) {
    var offsets = Offsets(partitions: log.partitionCount)
    try recovery.replay(Offsets.self) { record, _ in
      offsets = record
      return record.positions.count == log.partitionCount ? nil : "an offset for each partition"
    }
    (self.id, self.partitions, processed, stored) = (id, partitions, offsets, offsets)
    for partition in partitions {
      let source = LogReader.Configuration(
        of: log, partition: partition, from: offsets.positions[partition])
      feeds[partition] = Feed(
        reader: Embedded(LogReader(id: id, configuration: source, recovery: recovery)))
    }
  }

  mutating func receive(
    _ message: ReplicatedLog.Message, from sender: NodeID,
    _ effects: inout Effects<ApplicationMessage>
  ) {
    for partition in partitions where feeds[existing: partition].backlog.isEmpty {
      let items = feeds[existing: partition].reader.act(&effects) { reader, sink in
        reader.receive(message, from: sender, &sink)
        return reader.takeRecords()
      }
      feeds[existing: partition].backlog = items.reversed()
    }
  }

  /// Fetches for every partition without a backlog.
  mutating func poll(_ effects: inout Effects<ApplicationMessage>) {
    for partition in partitions where feeds[existing: partition].backlog.isEmpty {
      feeds[existing: partition].reader.act(&effects) { $0.poll(&$1) }
    }
  }

  /// Begins to process a partition's next record, unless the last one is unfinished.
  mutating func next(in partition: Int, _ effects: inout Effects<ApplicationMessage>) -> LogEvent? {
    guard feeds[existing: partition].current == nil,
      let item = feeds[existing: partition].backlog.popLast()
    else { return nil }
    guard let event = LogEvent(item.record) else { preconditionFailure("only services write") }
    feeds[existing: partition].current = item.next
    feeds[existing: partition].operation = event.operation
    if feeds[existing: partition].backlog.isEmpty {
      feeds[existing: partition].reader.act(&effects) { $0.poll(&$1) }
    }
    return event
  }

  /// Tells which record is being processed, and where the offset to commit stands.
  func tellOfStart(in partition: Int, _ effects: inout Effects<ApplicationMessage>) {
    guard effects.isNarrated, let feed = feeds[partition], let operation = feed.operation else {
      return
    }
    let side = processed.positions[partition] == feed.current ? "past" : "at"
    effects.note(
      """
      \(id) starts on a record of \(operation) in partition \(partition); its offset to commit is \
      \(side) that record
      """)
  }

  /// Lets the offset pass the record that is being processed.
  mutating func acknowledge(_ partition: Int) {
    guard let position = feeds[existing: partition].current else { return }
    processed.positions[partition] = position
  }

  mutating func finish(_ partition: Int) {
    acknowledge(partition)
    feeds[existing: partition].current = nil
  }

  mutating func storeOffsets(_ effects: inout Effects<ApplicationMessage>) {
    guard processed != stored else { return }
    for (partition, feed) in feeds
    where processed.positions[partition] != stored.positions[partition] {
      guard let operation = feed.operation else { continue }
      let position = processed.positions[partition]
      let side = feed.current ?? position == position ? "past" : "at"
      effects.note(
        """
        \(id) commits offset \(position.offset) of partition \(partition), \(side) \
        \(operation)\(feed.current == nil ? "" : ", which it is still processing")
        """)
    }
    stored = processed
    effects.mark("offset-stored")
    let old = effects.journalEnd
    effects.append(stored)
    effects.observe(.stored(offsets: stored.positions.map(\.offset)))
    if !compaction.isUnderWay { compaction.supersede(through: old, &effects) }
    effects.syncJournal()
  }

  mutating func synced(_ position: JournalPosition, _ effects: inout Effects<ApplicationMessage>) {
    compaction.synced(position, &effects)
  }
}

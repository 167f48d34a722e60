import Determinism
import LogBroker
import ProtocolKit
import Replication

/// Compares the committed records of the change topic with the database's history.
struct TopicGhost: Sendable {
  typealias Entry = (offset: UInt64, event: ChangeEvent)

  /// The events of each partition.
  private(set) var events: [ChunkedLog<Entry>]
  /// For each partition, the latest publisher that began a snapshot, and whether that has ended.
  private var snapshots: [(epoch: UInt64, hasEnded: Bool)]
  /// Whether versions are positions, and events come in commit order.
  private let isOrdered: Bool
  /// How many of each partition's changes are published, or covered by a snapshot.
  private var published: [Int]
  /// For each key, the publishers whose delete event has no tombstone yet, by incarnation; nil if it is unknown.
  private var owed: SortedMap<UInt64, [UInt64?]> = SortedMap()
  /// The latest incarnation of the publisher.
  private var epoch: UInt64 = 0

  init(partitions: Int, isOrdered: Bool) {
    (self.isOrdered, published) = (isOrdered, Array(repeating: 0, count: partitions))
    events = Array(repeating: [], count: partitions)
    snapshots = Array(repeating: (0, false), count: partitions)
  }

  /// Judges the next committed record of a partition.
  mutating func judge(
    _ record: TopicRecord, at offset: UInt64, by source: SourceHistory, _ promises: inout Promises
  ) throws(InvariantViolation) {
    let place: () -> Sentence = { "offset \(offset) of partition \(record.partition)" }
    guard let event = ChangeEvent(record) else {
      // A tombstone names no publisher, and a dead one's may arrive late. So nobody knows whose debts remain.
      let debts: Int = owed[record.key]?.count ?? 0
      owed[record.key] = Array(repeating: nil, count: max(0, debts - 1))
      return try promises.check(
        .tombstone, that: debts > 0,
        otherwise: "the log has a tombstone without a delete",
        detail: "\(place()) is a tombstone for key \(Subject("key", name: record.key))")
    }
    let row = event.row
    epoch = max(epoch, event.epoch)
    events[record.partition].append((offset, event))
    if event.kind == .begin || event.kind == .end, event.epoch >= snapshots[record.partition].epoch
    {
      snapshots[record.partition] = (event.epoch, event.kind == .end)
    }
    switch event.kind {
    case .change:
      try judgeTombstone(of: row.key, by: event.epoch, &promises)
      if row.value == nil { owed[row.key, default: []].append(event.epoch) }
      try judge(change: row, at: place, by: source, &promises)
    case .read:
      let version = source[row.key, source.index(of: row.key, at: row.version)]
      try promises.check(
        .exactSnapshot, that: version.value == row.value,
        otherwise: "a snapshot row differs from the database",
        detail: "\(place()) has \(event.words), but the database had "
          + "\(RowVersion.words(row.key, value: version.value)) since LSN \(version.position)")
    case .begin:
      let covered = source.count(in: record.partition, through: row.version)
      published[record.partition] = max(published[record.partition], covered)
    case .end, .barrier: break
    }
  }

  /// A publisher that goes on has written its tombstone; a crash may cut one off.
  private func judgeTombstone(
    of key: UInt64, by publisher: UInt64, _ promises: inout Promises
  ) throws(InvariantViolation) {
    guard owed[key] == [publisher] else { return }
    try promises.check(
      .tombstone, that: false, otherwise: "a delete event has no tombstone",
      detail: "no tombstone follows the delete of key \(Subject("key", name: key))")
  }

  private mutating func judge(
    change row: RowVersion, at place: () -> Sentence, by source: SourceHistory,
    _ promises: inout Promises
  ) throws(InvariantViolation) {
    let index = isOrdered ? source.index(of: row.key, at: row.version) : Int(row.version)
    let isCommitted =
      index <= source.last(of: row.key) && source[row.key, index].value == row.value
      && (!isOrdered || source[row.key, index].position == row.version)
    try promises.check(
      .eventCommitted, that: isCommitted, otherwise: "the log has an uncommitted change",
      detail:
        "\(place()) has \(row.words) (version \(row.version)), which the database has not committed"
    )
    guard isOrdered, isCommitted else { return }
    let home = source.partition(of: row.key)
    let (count, next) = (source.count(in: home, through: row.version), published[home])
    try promises.check(
      .noGap, that: count <= next + 1, otherwise: "the log skips a committed change",
      detail: "the topic went on to LSN \(row.version) at \(place()), but the committed change "
        + "\(source.changes[home][next].words) at LSN \(source.changes[home][next].version) "
        + "was never published\(about: Subject.stream)"
        + "\(about: Subject.change(at: source.changes[home][next].version))")
    published[home] = max(next, count)
  }

  /// Judges the progress that a connector stores, before which no restart looks.
  func judge(
    stored progress: ConnectorProgress, by source: SourceHistory, _ promises: inout Promises
  ) throws(InvariantViolation) {
    guard let position = progress.offset?.position else { return }
    for (partition, next) in published.enumerated() {
      let changes = source.changes[partition]
      try promises.check(
        .forgetsPublished, that: next >= source.count(in: partition, through: position),
        otherwise: "the connector's offset passes a change that the log lacks",
        detail: "the connector stores its offset at LSN \(position), and the topic lacks "
          + "\(changes[next].words) at LSN \(changes[next].version)\(about: Subject.stream)"
          + "\(about: Subject.change(at: changes[next].version))")
      try promises.check(
        .forgetsPublished, that: progress.nextChunk != nil || snapshots[partition].hasEnded,
        otherwise: "the connector's offset passes a snapshot that has no end in the log",
        detail: "the connector stores its offset at LSN \(position) without a next chunk, and "
          + "partition \(partition) lacks the snapshot's end\(about: Subject.stream)")
    }
  }

  func judgeEnd(by source: SourceHistory, _ promises: inout Promises) throws(InvariantViolation) {
    for key in owed.keys { try judgeTombstone(of: key, by: epoch, &promises) }
    for (next, changes) in zip(published, source.changes) where isOrdered && !changes.isEmpty {
      try promises.check(
        .noGap, that: next >= changes.count,
        otherwise: "a committed change is not in the log long after the heal",
        detail: "\(changes[next].words) at LSN \(changes[next].version) was never published"
          + "\(about: Subject.stream)\(about: Subject.change(at: changes[next].version))")
    }
  }
}

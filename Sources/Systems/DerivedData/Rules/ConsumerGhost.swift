import Determinism
import LogBroker
import ProtocolKit

/// What a prefix of one partition means, computed without the stores' code.
struct PartitionFold: Sendable {
  /// How many events it has taken, and the offset that it was last asked for.
  private var taken: Int = 0
  private(set) var offset: UInt64 = 0
  private var epoch: UInt64 = 0
  private var rows: SortedMap<UInt64, RowVersion> = SortedMap()
  private var staged: SortedMap<UInt64, RowVersion>?
  /// The position of the last complete snapshot.
  private(set) var snapshot: UInt64?
  /// The highest position at which a snapshot began, and the highest version of each key, of any publisher.
  private(set) var begun: UInt64 = 0
  private(set) var changed: SortedMap<UInt64, UInt64> = SortedMap()

  subscript(key: UInt64) -> RowVersion {
    let row = rows[key]
    return RowVersion(key, version: max(row?.version ?? 0, snapshot ?? 0), value: row?.value)
  }

  /// Becomes the fold of the events before an offset.
  mutating func move(to offset: UInt64, in events: ChunkedLog<TopicGhost.Entry>) {
    if offset < self.offset { self = PartitionFold() }
    self.offset = offset
    while taken < events.count, events[taken].offset < offset {
      take(events[taken].event)
      taken += 1
    }
  }

  private mutating func take(_ event: ChangeEvent) {
    let row = event.row
    if event.kind == .begin { begun = max(begun, row.version) }
    if event.kind == .change { changed[row.key] = max(changed[row.key] ?? 0, row.version) }
    guard event.kind != .barrier, event.epoch >= epoch else { return }
    epoch = event.epoch
    if event.kind == .begin {
      staged = SortedMap()
    } else if event.kind == .end {
      if let complete = staged.take() { (rows, snapshot) = (complete, row.version) }
    } else if staged == nil {
      if row.version > self[row.key].version { rows[row.key] = row }
    } else if row.version > staged?[row.key]?.version ?? 0 {
      staged?[row.key] = row
    }
  }
}

/// Compares a store that consumes the topic with the records before its offsets.
struct ConsumerGhost: Sendable {
  private let node: NodeID
  /// Whether the topic has every change from the first on, with counters as versions.
  private let isPolled: Bool
  var journal: JournalGhost<Materialization.Image>
  private var folds: [PartitionFold]
  /// The view that was last compared.
  private var compared: Materialization?
  /// The furthest offset of each partition that it has served from, in all its lives.
  private var served: [UInt64]

  init(_ node: NodeID, partitions: Int, isPolled: Bool) {
    (self.node, self.isPolled) = (node, isPolled)
    journal = JournalGhost(initially: .init(partitions: partitions, isPolled: isPolled))
    folds = Array(repeating: PartitionFold(), count: partitions)
    served = Array(repeating: 0, count: partitions)
  }

  /// Moves the folds to a store's offsets.
  mutating func follow(_ partitions: [Materialization.Partition], in topic: TopicGhost) {
    for place in folds.indices where folds[place].offset != partitions[place].position.offset {
      folds[place].move(to: partitions[place].position.offset, in: topic.events[place])
    }
  }

  /// Judges a view after an event; the folds are at its offsets.
  mutating func judge(
    _ view: Materialization, isServed: Bool, of source: SourceHistory, _ promises: inout Promises
  ) throws(InvariantViolation) {
    if isServed { try judgeService(&promises) }
    guard
      view.partitions != compared?.partitions || view.projection.rows != compared?.projection.rows
    else { return }
    compared = view
    let (node, folds) = (node, folds)
    let fold = { (key: UInt64) in folds[source.partition(of: key)] }
    let wrong = source.keys.first { view[$0] != fold($0)[$0] }
    let key = wrong ?? 0
    try promises.check(
      .folds, that: wrong == nil, otherwise: "a view differs from the records that it has read",
      detail: """
        \(node) has \(view[key].words) (version \(view[key].version)), and the records before \
        offset \(fold(key).offset) give \(fold(key)[key].words) (version \(fold(key)[key].version))
        """)
  }

  private mutating func judgeService(_ promises: inout Promises) throws(InvariantViolation) {
    for place in folds.indices {
      let (offset, earlier, node) = (folds[place].offset, served[place], node)
      guard offset != earlier || offset == 0 else { continue }
      try promises.check(
        .caughtUp, that: offset >= earlier, otherwise: "a view serves from an earlier offset",
        detail: "\(node) serves partition \(place) from offset \(offset), after offset \(earlier)")
      try promises.check(
        .caughtUp, that: isPolled || folds[place].snapshot != nil,
        otherwise: "a view serves before its first snapshot is complete",
        detail: "\(node) serves partition \(place) from offset \(offset), before a snapshot's end")
      served[place] = offset
    }
  }

  /// Judges a cache hit, whose version is the position at which the row was read.
  func judge(
    hit row: RowVersion, of source: SourceHistory, _ promises: inout Promises
  ) throws(InvariantViolation) {
    guard promises.keeps(.invalidated) else { return }
    let fold = folds[source.partition(of: row.key)]
    let version = fold.changed[row.key] ?? 0
    let change =
      isPolled ? source[row.key, min(Int(version), source.last(of: row.key))].position : version
    try promises.check(
      .invalidated, that: row.version >= max(change, fold.begun),
      otherwise: "a cache answers with an entry that it should have invalidated",
      detail: """
        the cache \(node) answers with \(row.words), read at LSN \(row.version), and has consumed \
        \(change > row.version ? "a change" : "a snapshot") at LSN \
        \(change > row.version ? change : fold.begun)
        """)
  }
}

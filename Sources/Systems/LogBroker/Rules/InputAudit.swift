import Determinism
import ProtocolKit

/// Compares what a group processes with the committed part of its input.
struct InputAudit: RuleKeeper {
  private let judgesIsolation: Bool
  private let judgesGaps: Bool
  /// The records of open and of aborted transactions.
  private var uncommitted: SortedMap<Int64, PartitionID> = SortedMap()
  /// The committed records that no poll has passed and no error has covered.
  private var unread: SortedMap<PartitionID, [PartitionReader.Item]> = SortedMap()
  /// The highest log start offset that a leader has set.
  private var starts: SortedMap<PartitionID, Offset> = SortedMap()
  /// Whether an unclean election has made the content of some partition unknown.
  var isForfeited: Bool = false
  var counts: RuleCounts<GroupRule> = RuleCounts()

  init(_ consumers: ConsumerConfiguration) {
    judgesIsolation = consumers.hasTransactionalInput && !consumers.readsAborted
    judgesGaps = consumers.options.reset == .error && consumers.gapWaiver == nil
  }

  /// Reads the next batch below the high watermark, and the batches that it makes visible.
  mutating func read(_ batch: RecordBatch, releasing visible: [RecordBatch], in input: PartitionID)
  {
    if judgesGaps { unread[input, default: []] += visible.flatMap(\.items) }
    guard judgesIsolation else { return }
    if batch.marker == nil { for record in batch.records { uncommitted[record.intent] = input } }
    for record in visible.flatMap(\.records) { uncommitted[record.intent] = nil }
  }

  mutating func retain(_ partition: PartitionID, from start: Offset) {
    starts[partition] = max(starts[partition] ?? .zero, start)
  }

  /// Judges that a record takes effect.
  mutating func judge(effectOf intent: Int64) throws(InvariantViolation) {
    guard judgesIsolation, !isForfeited else { return }
    let partition = uncommitted[intent]
    try require(
      .committedInput, that: partition == nil,
      otherwise: "a record of an open or aborted transaction took effect",
      detail:
        """
        record \(intent: intent)\(partition.map { " of \($0)" as Sentence } ?? "") took \
        effect, although its transaction is open or aborted
        """)
  }

  /// Judges an error that tells the application which offsets it has missed.
  mutating func judge(
    gapFrom first: Offset, until end: Offset, in partition: PartitionID
  ) throws(InvariantViolation) {
    guard judgesGaps, !isForfeited else { return }
    let start = starts[partition] ?? .zero
    try require(
      .gapsReported, that: end <= start, otherwise: "records were reported gone that are retained",
      detail: """
        an error reported \(partition) as deleted below offset \(end), but its log start \
        offset is \(start)
        """)
    unread[partition]?.removeAll { $0.offset >= first && $0.offset < end }
  }

  /// Judges a poll that returns records from an offset on.
  mutating func judge(
    pollFrom first: Offset, in partition: PartitionID, hasTakenEffect: (Int64) -> Bool
  ) throws(InvariantViolation) {
    guard judgesGaps, !isForfeited else { return }
    let missed = unread[partition]?.first { $0.offset < first && !hasTakenEffect($0.record.intent) }
    try require(
      .gapsReported, that: missed == nil, otherwise: "a record was skipped without an error",
      detail:
        """
        a poll of \(partition) began at offset \(first) and skipped the unprocessed record \
        \(intent: missed?.record.intent ?? 0) without an error
        """)
    unread[partition]?.removeAll { $0.offset < first }
  }
}

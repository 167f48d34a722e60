import Determinism
import ProtocolKit

/// What may go from a log, and what has to stay.
extension LogRules {
  /// Judges what a leader deletes, as its own clock shows the time.
  mutating func judge(
    deletionBefore start: Offset, of partition: PartitionID, by node: NodeID, at now: LocalTime
  ) throws(InvariantViolation) {
    guard let ghost = partitions[partition], !ghost.isForfeited else { return }
    let options = configuration.cleaning
    let end = ghost.copies[node]?.end ?? .zero
    var offset = ghost.start
    while offset < start, let batch = ghost.committedBatch(at: offset) {
      offset = batch.end
      let isOld = now - batch.written > options.retention
      try require(
        .retained, that: isOld || end.number - offset.number >= options.retainedRecords,
        otherwise: "records were deleted that had to be kept",
        detail:
          "\(node) deleted \(partition) below offset \(start), but offset \(batch.base) is within retention"
      )
    }
    try require(
      .retained,
      that: offset >= start && ghost.transactions.stableEnd(below: ghost.committed) >= start,
      otherwise: "records were deleted that were not decided",
      detail: "\(node) deleted \(partition) below offset \(start), past the last stable offset")
    partitions[partition]?.start = max(ghost.start, start)
  }

  /// Judges what a client knows that has read a partition from its beginning up to an offset.
  mutating func judge(
    _ view: LogView, of partition: PartitionID, upTo end: Offset
  ) throws(InvariantViolation) {
    guard let ghost = partitions[partition], let truth = ghost.view, !ghost.isForfeited,
      !configuration.cleaning.deletes
    else { return }
    for (key, entry) in truth.entries where entry.offset < end {
      let known = view.entries[key]?.intent
      try require(
        .viewComplete, that: known == entry.intent,
        otherwise: "a view has another value than the log",
        detail:
          """
          a reader of \(partition) up to offset \(end) found \
          \(known.map { "\($0)" } ?? "nothing") under key \(key), but the latest record is \
          \(entry.intent.map { "\($0)" } ?? "a tombstone")
          """)
    }
  }
}

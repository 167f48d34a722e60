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
      // The leader cannot see the age of what compaction has removed.
      if options.compacts(partition),
        !batch.items.contains(where: { ghost.isLatest($0.record, at: $0.offset) })
      {
        continue
      }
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

  /// Judges what compaction has left; a tombstone may go once no older record of its key is left.
  mutating func judge(
    compacted log: PartitionLog, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    guard let ghost = partitions[partition], let truth = ghost.view, !ghost.isForfeited,
      let copy = ghost.copies[node]
    else { return }
    let kept = log.start..<max(log.start, min(log.end, max(copy.watermark, copy.recovered)))
    for (key, entry) in truth.entries where entry.intent != nil && kept.contains(entry.offset) {
      let items = log.batches(from: entry.offset, to: log.end, atMost: 1).first?.items ?? []
      try require(
        .compactionSafe,
        that: items.contains { $0.offset == entry.offset && $0.record.value != .removed },
        otherwise: "compaction removed the latest record of a key",
        detail:
          "\(node) compacted offset \(entry.offset) of \(partition) away, the latest record of key \(key)"
      )
    }
  }

  /// Judges the records that a consumer found at some offsets.
  mutating func judge(
    read items: [PartitionReader.Item], at offsets: Range<Offset>, of partition: PartitionID,
    by node: NodeID, isolation: Isolation
  ) throws(InvariantViolation) {
    // What lies beyond the committed records is a matter for `shown-counts`.
    guard let ghost = partitions[partition], !ghost.isForfeited,
      offsets.upperBound <= ghost.committed
    else { return }
    var rest = items[...]
    for batch in ghost.committedBatches(in: offsets) where batch.marker == nil {
      let isAborted = batch.producer.map { outcomes[$0.id]?[$0.epoch] == .aborted } ?? false
      if isAborted, isolation == .committed { continue }
      for (place, record) in batch.records.enumerated() {
        let offset = batch.base.advanced(by: place)
        guard offsets.contains(offset) else { continue }
        if rest.first?.offset == offset, rest.first?.record == record {
          rest.removeFirst()
          continue
        }
        let isDeleted = items.isEmpty && offset < ghost.start
        let isDispensable = isAborted || !ghost.isLatest(record, at: offset)
        try require(
          .readComplete,
          that: isDeleted || isDispensable && configuration.cleaning.compacts(partition),
          otherwise: "a consumer passed over a record",
          detail: "\(node) passed over \(ghost.words(at: offset, in: batch.epoch, of: partition))")
      }
    }
    try require(
      .readComplete, that: rest.isEmpty, otherwise: "a consumer got a record that it must not see",
      detail: """
        \(node) got \(rest.prefix(1).map(\.record).inWords) at offset \
        \(rest.first?.offset ?? .zero) of \(partition), where no such record is visible
        """)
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

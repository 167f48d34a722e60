import Determinism
import ProtocolKit

/// What brokers append, truncate and commit.
extension LogRules {
  mutating func judge(
    _ batch: RecordBatch, in partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    if let end = batch.marker, let producer = batch.producer?.id, !isForfeited(.transactions) {
      let known = outcomes[producer]?[end.epoch] ?? end.outcome
      outcomes[producer, default: .init()][end.epoch] = known
      try require(
        .oneOutcome, that: known == end.outcome,
        otherwise: "a transaction is committed here and aborted there",
        detail: """
          \(producer.transaction(in: end.epoch)) got both markers: first \(known.markerName), \
          then \(end.outcome.markerName) in \(partition.description)
          """)
    }
    let isEqual = partitions[partition, default: .init()].append(batch, to: node)
    try demand(
      .equalLogs, that: isEqual, otherwise: "two logs have different records at one place",
      in: partition
    ) { $0.detail(ofDiverging: batch, in: partition, on: node) }
  }

  mutating func judge(
    truncation end: Offset, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    partitions[partition, default: .init()].copies[node, default: .init()].epochs.truncate(to: end)
    partitions[partition, default: .init()].copies[node, default: .init()].end = end
    let watermark = partitions[partition]?.copies[node]?.watermark ?? .zero
    try require(
      .kept, that: end >= watermark || isForfeited(partition),
      otherwise: "a broker dropped records that it took for good",
      detail:
        """
        \(node) truncated \(partition.words(from: end, until: watermark)), below its own high \
        watermark \(watermark)
        """)
    try judgeHeirs(of: partition)
  }

  mutating func judge(
    watermark end: Offset, of partition: PartitionID, by node: NodeID
  ) throws(InvariantViolation) {
    partitions[partition, default: .init()].copies[node, default: .init()].watermark = end
    // A ghost that is still held while it changes would have its whole log copied.
    guard let (copy, committed) = try agreeingCopy(upTo: end, of: partition, at: node),
      end > committed
    else { return }
    try commit(from: committed, upTo: end, of: partition, as: copy)
    try judgeHeirs(of: partition)
  }

  /// A broker's log, which must agree with what is committed below its high watermark, and the committed offset.
  private mutating func agreeingCopy(
    upTo end: Offset, of partition: PartitionID, at node: NodeID
  ) throws(InvariantViolation) -> (PartitionGhost.Copy, Offset)? {
    guard let ghost = partitions[partition], let copy = ghost.copies[node], !ghost.isForfeited
    else { return nil }
    let known = min(end, ghost.committed)
    try require(
      .equalBelowWatermark, that: end <= copy.end && ghost.agrees(copy, upTo: known),
      otherwise: "two brokers take different records for good",
      detail: """
        \(node) raised its high watermark to \(end) but lacks \
        \(ghost.lack(of: copy, in: partition))
        """)
    return (copy, ghost.committed)
  }

  /// Takes note of what counts from now on.
  private mutating func commit(
    from start: Offset, upTo end: Offset, of partition: PartitionID, as copy: PartitionGhost.Copy
  ) throws(InvariantViolation) {
    var base = start
    while base < end,
      let (batch, verdict) = partitions[partition, default: .init()].commitNext(of: copy)
    {
      defer { base = batch.end }
      if partition == .transactions { try judge(coordinated: batch) }
      guard let producer = batch.producer else { continue }
      try require(
        .writtenOnce, that: verdict != .fenced,
        otherwise: "an earlier life of a producer writes on",
        detail:
          """
          \(batch.words(in: partition)) came from the fenced epoch \(producer.epoch.number) of \
          \(producer.id): the partition already had a later producer epoch
          """)
      try require(
        .writtenOnce, that: verdict == .next, otherwise: "a batch counts twice or before its turn",
        detail: batch.detail(for: verdict, of: producer, in: partition))
    }
  }
}

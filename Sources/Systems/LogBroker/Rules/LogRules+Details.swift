import Determinism
import ProtocolKit

/// The details of violations, which name the records at fault.
extension LogRules {
  /// Requires a rule whose detail is told from the partition's ghost, which only a breach looks up.
  mutating func demand(
    _ rule: LogRule, that holds: Bool, otherwise kind: @autoclosure () -> String,
    in partition: PartitionID, detail: (PartitionGhost) -> Sentence
  ) throws(InvariantViolation) {
    let ghost = holds ? nil : partitions[partition]
    try require(rule, that: holds, otherwise: kind(), detail: detail(ghost ?? PartitionGhost()))
  }
}

extension PartitionGhost {
  func detail(ofAcknowledging end: Offset, of partition: PartitionID, by node: NodeID) -> Sentence {
    let record = words(at: Offset(end.number - 1), on: node, of: partition)
    return """
      \(node) acknowledged \(record) with acks=all, but the high watermark is only \
      \(committed)
      """
  }

  func detail(ofShowing end: Offset, of partition: PartitionID, by node: NodeID) -> Sentence {
    let record = words(at: Offset(end.number - 1), on: node, of: partition)
    return "\(node) returned \(record) to a consumer, but the high watermark is only \(committed)"
  }

  func detail(
    ofShowing end: Offset, past stable: Offset, of partition: PartitionID, by node: NodeID
  ) -> Sentence {
    let record = words(at: stable, on: node, of: partition)
    return """
      \(node) returned offsets up to \(end.number - 1) to a read_committed consumer, but \
      the transaction that wrote \(record) is still open
      """
  }

  /// Why a batch that a node has just appended shows that its log differs from another.
  func detail(ofDiverging batch: RecordBatch, in partition: PartitionID, on node: NodeID)
    -> Sentence
  {
    let epochs = copies[node]?.epochs ?? EpochCache()
    let last = batch.base > .zero ? epochs.epoch(at: Offset(batch.base.number - 1)) : .zero
    return """
      the log of \(node) has diverged: it appended \(batch.words(in: partition)) after a \
      record of leader epoch \(last), and another replica has something else at or before \
      that offset
      """
  }

  /// The transaction that holds the last stable offset back.
  func hangingTransaction(at stable: Offset, of partition: PartitionID) -> Sentence {
    let record = words(at: stable, in: epochs.epoch(at: stable), of: partition)
    let name = committedBatch(at: stable)?.producer.map { $0.id.transaction(in: $0.epoch) }
    return """
      \(name ?? "a transaction") wrote \(record) and never got a marker there, so the last \
      stable offset is stuck at \(stable)
      """
  }
}

extension RecordBatch {
  /// Its records and where they stand.
  func words(in partition: PartitionID) -> Sentence {
    "\(records.inWords) at \(partition.words(from: base, until: end))\(about: partition)"
  }

  /// Why a committed batch of an idempotent producer is out of turn.
  func detail(
    for verdict: ProducerTable.Verdict, of stamp: ProducerStamp, in partition: PartitionID
  ) -> Sentence {
    let sequence = "sequence \(stamp.sequence) of \(stamp.id)"
    let place: Sentence = "\(partition.words(from: base, until: end))\(about: partition)"
    guard case .repeated(let first) = verdict else {
      return "\(sequence) was committed out of order: \(records.inWords) at \(place)"
    }
    return """
      \(sequence) was committed twice: \(records.inWords) at offset \(first) and again at \
      \(place), in leader epoch \(epoch)
      """
  }
}

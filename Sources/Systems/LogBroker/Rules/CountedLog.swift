import Determinism
import ProtocolKit

/// Reads a partition in its order as far as it counts, from what brokers say that they write.
struct CountedLog: Sendable {
  /// What each broker has behind what was read, by offset.
  private var tails = SortedMap<NodeID, SortedMap<Offset, RecordBatch>>()
  private var end = Offset.zero

  /// Takes note that a broker has written a batch.
  mutating func append(_ batch: RecordBatch, by node: NodeID) {
    if batch.end > end { tails[node, default: .init()][batch.base] = batch }
  }

  /// Takes note that the log of a broker ends earlier.
  mutating func shorten(_ node: NodeID, to end: Offset) {
    for offset in tails[node]?.keys ?? [] where offset >= end { tails[node]?[offset] = nil }
  }

  /// Returns the next batch that counts, as a broker has it that counts up to an offset.
  mutating func next(upTo bound: Offset, by node: NodeID) -> RecordBatch? {
    guard let batch = tails[node]?[end], batch.end <= bound else { return nil }
    for node in tails.keys { tails[node]?[end] = nil }
    end = batch.end
    return batch
  }
}

extension SortedMap<PartitionID, CountedLog> {
  /// Takes note of what a broker writes to, or drops from, one of these partitions.
  mutating func follow(_ deed: LogObservation, by node: NodeID) {
    switch deed {
    case .appended(let partition, let batch): self[partition]?.append(batch, by: node)
    case .truncated(let partition, let end), .opened(let partition, _, let end, _):
      self[partition]?.shorten(node, to: end)
    case .removed(let partition): self[partition]?.shorten(node, to: .zero)
    case .recovered, .counts, .decided, .consumer, .leads, .acknowledged, .shown, .retained,
      .restarted, .viewed, .produce, .replayed, .changed, .compacted, .rewritten, .adopted, .read:
      break
    }
  }
}

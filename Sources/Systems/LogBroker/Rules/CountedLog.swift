import Determinism
import ProtocolKit

/// Reads a partition in its order as far as it counts, from what brokers say that they write.
struct CountedLog: Sendable {
  /// What any leader epoch has written behind what was read, by offset.
  ///
  /// A truncated batch stays: a power loss may undo the truncation, and the batch may be committed after all.
  private var tail: SortedMap<Offset, [RecordBatch]> = SortedMap()
  /// Which epochs wrote each broker's log.
  fileprivate var epochs: SortedMap<NodeID, EpochCache> = SortedMap()
  private var end = Offset.zero

  /// Takes note that a broker has written a batch.
  mutating func append(_ batch: RecordBatch, by node: NodeID) {
    epochs[node, default: EpochCache()].append(batch.epoch, at: batch.base)
    guard batch.base >= end, tail[batch.base]?.contains(where: { $0.epoch == batch.epoch }) != true
    else { return }
    tail[batch.base, default: []].append(batch)
  }

  /// Returns the next batch that counts, as a broker has it that counts up to an offset.
  mutating func next(upTo bound: Offset, by node: NodeID) -> RecordBatch? {
    guard end < bound, let epoch = epochs[node]?.epoch(at: end),
      let batch = tail[end]?.first(where: { $0.epoch == epoch }), batch.end <= bound
    else { return nil }
    end = batch.end
    while let base = tail.keys.first, base < end { tail[base] = nil }
    return batch
  }
}

extension SortedMap<PartitionID, CountedLog> {
  /// Takes note of what a broker writes to, or drops from, one of these partitions.
  mutating func follow(_ deed: LogObservation, by node: NodeID) {
    switch deed {
    case .appended(let partition, let batch):
      if contains(key: partition) { self[existing: partition].append(batch, by: node) }
    case .truncated(let partition, let end): self[partition]?.epochs[node]?.truncate(to: end)
    case .opened(let partition, let epochs, _, _), .restarted(let partition, let epochs, _):
      self[partition]?.epochs[node] = epochs
    case .removed(let partition): self[partition]?.epochs[node] = nil
    case .recovered, .counts, .decided, .consumer, .leads, .acknowledged, .promised,
      .shown, .retained,
      .viewed, .produce, .replayed, .changed, .compacted, .rewritten, .adopted, .read, .timedOut:
      break
    }
  }
}

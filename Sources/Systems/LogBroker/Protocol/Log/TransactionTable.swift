import Determinism

/// What a partition knows of transactions: which are open here, and which were aborted.
struct TransactionTable: Sendable {
  /// What one transaction wrote.
  private struct Extent: Sendable {
    let stamp: ProducerStamp
    let first: Offset
  }

  /// One that has ended, with the place of its marker.
  private struct Ending: Sendable {
    let extent: Extent
    let marker: Offset
    let outcome: TransactionOutcome
  }

  private var open = SortedMap<ProducerID, Extent>()
  /// Those that have ended, in the order of their markers.
  private var ended: [Ending] = []

  /// Whether it knows of no transaction.
  var isEmpty: Bool { open.isEmpty && ended.isEmpty }

  /// Whether a transaction has written here and goes on.
  func isOpen(_ producer: ProducerID, in epoch: ProducerEpoch) -> Bool {
    open[producer]?.stamp.epoch == epoch
  }

  /// The first offset of a producer's open transaction.
  func firstOffset(of producer: ProducerID) -> Offset? { open[producer]?.first }

  /// Takes note of a batch that was written.
  mutating func take(_ batch: RecordBatch) {
    guard let stamp = batch.producer, stamp.transactional != nil else { return }
    if let end = batch.marker {
      guard let extent = open[stamp.id] else { return }
      open[stamp.id] = nil
      ended.append(Ending(extent: extent, marker: batch.base, outcome: end.outcome))
    } else if open[stamp.id] == nil {
      open[stamp.id] = Extent(stamp: stamp, first: batch.base)
    }
  }

  /// The last stable offset: before it all transactions are decided, as far as that counts.
  func stableEnd(below watermark: Offset) -> Offset {
    var end = watermark
    for extent in open.values { end = min(end, extent.first) }
    for ending in ended.reversed() {
      guard ending.marker >= watermark else { break }
      end = min(end, ending.extent.first)
    }
    return end
  }

  /// Who wrote, from an offset on, what does not count.
  func aborted(from offset: Offset) -> [ProducerStamp] {
    var stamps: [ProducerStamp] = []
    for ending in ended.reversed() {
      guard ending.marker >= offset else { break }
      if ending.outcome == .aborted { stamps.append(ending.extent.stamp) }
    }
    return stamps
  }
}

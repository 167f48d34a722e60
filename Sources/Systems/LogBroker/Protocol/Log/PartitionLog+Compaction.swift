import Determinism
import ProtocolKit

/// Compaction: of every key only the last record is left, as long as nothing but that is asked for.
extension PartitionLog {
  /// Whether so much has come since the last compaction, up to an offset, that another one is worth its cost.
  func isWorthCompacting(after last: Offset, before bound: Offset) -> Bool {
    let new = batches(from: last, to: bound)
    return new.count > 0 && new.count >= batches(from: start, to: last).count
  }

  /// Takes out what later records before an offset have replaced, what was aborted, and some deletions.
  ///
  /// Before that offset every transaction must have ended. A deletion outlives what it deletes for as long as
  /// any reader may take to read the log, and so does the marker of a transaction: a reader that has seen the one and
  /// misses the other is wrong for ever (KIP-534). A follower without the marker would take what was aborted for
  /// a part of the producer's next transaction.
  mutating func compact(before bound: Offset, forgettingDeletionsBefore horizon: Offset) {
    var compaction = Compaction(of: self, before: bound, horizon: horizon)
    let old = batches(from: start, to: bound)
    // The first and the last batch of each epoch stay, so that every copy knows where it began and ended; and
    // so that no offset is given out again when all behind it is dropped.
    let left = old.indices.compactMap { place in
      let isInside =
        place > 0 && place < old.count - 1 && old[place - 1].epoch == old[place].epoch
        && old[place + 1].epoch == old[place].epoch
      return compaction.compact(old[place], isNeeded: !isInside)
    }
    keep(left + batches(from: bound, to: end), from: beginning)
  }
}

/// Decides what is left of each batch, from the oldest on.
private struct Compaction {
  private let producers: ProducerTable
  private let horizon: Offset
  private var aborted = SortedMap<ProducerID, SortedMap<ProducerEpoch, ProducerStamp>>()
  /// The last record of each key.
  private var latest = SortedMap<UInt64, Offset>()
  /// Transactions of which something is left, so that their markers have to stay.
  private var kept = SortedMap<ProducerID, ProducerEpoch>()

  init(of log: PartitionLog, before bound: Offset, horizon: Offset) {
    (producers, self.horizon) = (log.producers, horizon)
    for stamp in log.transactions.aborted(from: log.start) {
      aborted[stamp.id, default: .init()][stamp.epoch] = stamp
    }
    for batch in log.batches(from: log.start, to: bound) where counts(batch) {
      for (place, record) in batch.records.enumerated() where record.value != .removed {
        latest[record.key] = batch.base.advanced(by: place)
      }
    }
  }

  /// Whether applications see it.
  private func counts(_ batch: RecordBatch) -> Bool {
    guard let stamp = batch.producer else { return true }
    return batch.marker == nil && aborted[stamp.id]?[stamp.epoch] == nil
  }

  /// What is left of a batch; nil if it is not needed at all.
  mutating func compact(_ batch: RecordBatch, isNeeded: Bool) -> RecordBatch? {
    let isNeeded = isNeeded || producers.needs(batch)
    if let end = batch.marker {
      let isEndOfSomething = batch.producer.map { kept[$0.id] == end.epoch } ?? false
      return isNeeded || isEndOfSomething || batch.base >= horizon ? batch : nil
    }
    var batch = batch
    let isSeen = counts(batch)
    for (place, record) in batch.records.enumerated() {
      let isLast = isSeen && latest[record.key] == batch.base.advanced(by: place)
      let isForgotten = record.value == nil && batch.base < horizon
      if !isLast || isForgotten { batch.records[place] = .removed }
    }
    guard isNeeded || batch.records.contains(where: { $0.value != .removed }) else { return nil }
    if let stamp = batch.producer { kept[stamp.id] = stamp.epoch }
    return batch
  }
}

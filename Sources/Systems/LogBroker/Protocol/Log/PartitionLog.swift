import Determinism
import OrreryBase

/// The records of a partition as one replica has them, in segments.
///
/// Offsets are kept for ever: where retention or compaction has taken batches, the next one begins later.
struct PartitionLog: Sendable {
  /// Some batches in a row; the log rolls to a new segment when one is full.
  private struct Segment: Sendable {
    let base: Offset
    /// Ordered by offset, so that they are their own index.
    var batches: ContiguousArray<RecordBatch> = []

    /// The place of the batch with an offset, or of the first one behind it.
    func index(of offset: Offset) -> Int {
      batches.partitioningIndex { $0.end > offset }
    }
  }

  /// How many batches a segment has at the most.
  private let segmentSize: Int
  private var segments: ContiguousArray<Segment> = []
  /// Where it begins, and what was before.
  private(set) var beginning: LogBeginning
  /// The offset behind the last record.
  private(set) var end: Offset
  private(set) var epochs: EpochCache
  private(set) var producers: ProducerTable
  private(set) var transactions = TransactionTable()
  private(set) var batchCount: Int = 0

  /// Creates an empty log that begins somewhere.
  init(segmentSize: Int, from beginning: LogBeginning = LogBeginning()) {
    (self.segmentSize, self.beginning) = (segmentSize, beginning)
    (end, producers) = (beginning.offset, beginning.producers)
    epochs = EpochCache(beginning.epoch, before: beginning.offset)
  }

  /// The first offset that is kept.
  var start: Offset { beginning.offset }

  var outline: LogOutline {
    LogOutline(start: start, end: end, lastEpoch: epochs.last, batchCount: batchCount)
  }

  /// Where the segment begins to which batches are added: what is before does not change any more.
  var closedEnd: Offset { segments.last?.base ?? end }

  /// Adds a batch, which must not begin before the log ends.
  mutating func append(_ batch: RecordBatch) {
    if segments.last.map({ $0.batches.count >= segmentSize }) ?? true {
      segments.append(Segment(base: batch.base))
    }
    segments[segments.count - 1].batches.append(batch)
    epochs.append(batch.epoch, at: batch.base)
    producers.take(batch)
    transactions.take(batch)
    end = batch.end
    batchCount += 1
  }

  /// Drops every batch that ends behind an offset.
  mutating func truncate(to newEnd: Offset) {
    if newEnd < end { keep(batches(from: start, to: newEnd), from: beginning) }
  }

  /// Drops every batch before an offset at which one begins.
  mutating func begin(at offset: Offset) {
    var producers = beginning.producers
    for batch in batches(from: start, to: offset) { producers.take(batch) }
    let last = Offset(offset.number - 1)
    begin(with: LogBeginning(offset: offset, epoch: epochs.epoch(at: last), producers: producers))
  }

  /// Begins like another log; if this one ends before, nothing is left of it.
  mutating func begin(with beginning: LogBeginning) {
    guard beginning.offset > start else { return }
    keep(batches(from: beginning.offset, to: end), from: beginning)
  }

  /// Becomes the log of some of its batches: whatever follows from them is found out anew.
  mutating func keep(_ batches: [RecordBatch], from beginning: LogBeginning) {
    self = PartitionLog(segmentSize: segmentSize, from: beginning)
    for batch in batches { append(batch) }
  }

  /// Where it would begin without the segments at its beginning of which no batch is needed; the last
  /// one stays.
  func start(without isNeedless: (RecordBatch) -> Bool) -> Offset {
    segments.dropLast().first { !$0.batches.allSatisfy(isNeedless) }?.base ?? closedEnd
  }

  /// Forgets who wrote what.
  mutating func forgetProducers() { producers = ProducerTable(isPartial: true) }

  /// The batches from the one with an offset on that end before a bound, about so many records of them.
  func batches(from offset: Offset, to bound: Offset, atMost count: Int = .max) -> [RecordBatch] {
    var found: [RecordBatch] = []
    var records = 0
    let first = segments.lastIndex { $0.base <= offset } ?? 0
    for segment in segments[first...] {
      for batch in segment.batches[segment.index(of: offset)...] {
        guard batch.end <= bound, records < count else { return found }
        found.append(batch)
        records += batch.records.count
      }
    }
    return found
  }

  /// Where another log that ends at an offset, after a record of this epoch, may part from this one; nil if
  /// it is the beginning of this one.
  ///
  /// A requester that names no epoch knows no record before that offset.
  func divergence(of offset: Offset, after epoch: LeaderEpoch) -> EpochEnd? {
    guard epoch > .zero else { return nil }
    let common = epochs.end(upTo: epoch, in: end)
    return common.epoch == epoch && common.end >= offset ? nil : common
  }
}

import Determinism
import OrreryBase
import ProtocolKit

/// What an observer remembers of a partition.
struct PartitionGhost: Sendable {
  /// A record by its leader epoch and offset, which no two records share.
  private struct Place: Comparable, Sendable {
    let epoch: LeaderEpoch
    let offset: Offset

    static func < (left: Place, right: Place) -> Bool {
      (left.epoch, left.offset) < (right.epoch, right.offset)
    }
  }

  /// A batch that somebody wrote, and what all logs that have it are up to there.
  private struct Batch: Sendable {
    let digest: Digest
    let content: RecordBatch
    /// The epoch of the record before it.
    let last: LeaderEpoch
  }

  /// The log of a broker in its present life.
  struct Copy: Sendable {
    var epochs = EpochCache()
    var end = Offset.zero
    var incarnation = 0
    /// Up to where it took records for good.
    var watermark = Offset.zero
    /// The high watermark that it began this life with; on an idle partition it never reports another.
    var recovered = Offset.zero
    var isUp = true
  }

  var copies = SortedMap<NodeID, Copy>()
  /// The first offset that some leader has not deleted.
  var start = Offset.zero
  var leaders = SortedMap<LeaderEpoch, NodeID>()
  private var batches = SortedMap<Place, Batch>()
  /// What counts: the offset behind it, and which epochs wrote it.
  private(set) var committed = Offset.zero
  private(set) var epochs = EpochCache()
  private(set) var producers = ProducerTable()
  /// The committed batches in their order.
  private var log: [RecordBatch] = []
  /// What transactions have done, as far as it counts.
  private(set) var transactions = TransactionTable()
  /// What transactions let through, and what it comes to, where anybody wants to know.
  private var filter = TransactionFilter()
  private(set) var view: LogView?
  /// Whether a loss was admitted: nothing is known any more of what should be here.
  var isForfeited = false

  init(isViewed: Bool = false) {
    if isViewed { view = LogView() }
  }

  /// Whether a log has all that counts.
  func isComplete(_ copy: Copy) -> Bool {
    copy.end >= committed && agrees(copy, upTo: committed)
  }

  /// The intents of the records that any of some logs has, or had before it was cleaned, in ascending order.
  func intents(in copies: [Copy]) -> [Int64] {
    let held: [RecordBatch] = batches.values.map(\.content).filter { batch in
      copies.contains { batch.end <= $0.end && $0.epochs.epoch(at: batch.base) == batch.epoch }
    }
    return held.flatMap(\.records).map(\.intent).sorted()
  }

  /// The record that a leader epoch wrote at an offset, in words.
  func words(at offset: Offset, in epoch: LeaderEpoch, of partition: PartitionID) -> Sentence {
    let place: Sentence =
      "\(partition.words(from: offset, until: offset.advanced(by: 1)))\(about: partition)"
    let items = batches.values.first {
      $0.content.epoch == epoch && $0.content.base <= offset && offset < $0.content.end
    }?.content.items
    let records = (items ?? []).filter { $0.offset == offset }.map(\.record).inWords
    return records.subjects.isEmpty ? "the record at \(place)" : "\(records) at \(place)"
  }

  /// The record that a node has at an offset, in words.
  func words(at offset: Offset, on node: NodeID, of partition: PartitionID) -> Sentence {
    words(at: offset, in: copies[node]?.epochs.epoch(at: offset) ?? .zero, of: partition)
  }

  /// The first offset at which a log has another record than the committed one.
  private func divergence(of copy: Copy) -> Offset? {
    (start.number..<max(start, min(copy.end, committed)).number).lazy.map { Offset($0) }.first {
      copy.epochs.epoch(at: $0) != epochs.epoch(at: $0)
    }
  }

  /// The first committed record that a new leader lacks, about the restart and the election that lost it.
  func loss(
    by node: NodeID, leading partition: PartitionID, in epoch: LeaderEpoch, with copy: Copy
  ) -> Sentence {
    let offset = divergence(of: copy) ?? min(copy.end, committed)
    let record = words(at: offset, in: epochs.epoch(at: offset), of: partition)
    let names = record.subjects.filter { $0.kind == "value" || $0.kind == "record" }
    return Sentence(
      "\(record) was committed, and \(node) leads in epoch \(epoch) without it",
      about: (names.isEmpty ? [partition.subject(at: offset)] : names)
        + [partition.subject(endingAt: copy.end, on: node)])
  }

  /// The first committed record that a log lacks, and what the log has instead.
  func lack(of copy: Copy, in partition: PartitionID) -> Sentence {
    let other = divergence(of: copy)
    let offset = other ?? min(copy.end, committed)
    let record = words(at: offset, in: epochs.epoch(at: offset), of: partition)
    guard let other else {
      return """
        \(record), which is committed: its log end offset is \(copy.end), and the high \
        watermark has reached \(committed)
        """
    }
    return """
      \(record), which is committed: it has a record of leader epoch \
      \(copy.epochs.epoch(at: other)) there, not of epoch \(epochs.epoch(at: other).number)
      """
  }

  /// Whether a log is the same as what counts, up to an offset that both have.
  ///
  /// A leader epoch has one leader, so logs with the same epoch at an offset are equal up to there.
  func agrees(_ copy: Copy, upTo offset: Offset) -> Bool {
    guard offset > .zero else { return true }
    let last = Offset(offset.number - 1)
    return copy.epochs.epoch(at: last) == epochs.epoch(at: last)
  }

  /// Takes note that somebody begins anew, behind records of these epochs.
  mutating func restart(_ node: NodeID, behind epochs: EpochCache, at start: Offset) {
    copies[node, default: Copy()].epochs = epochs
    copies[node, default: Copy()].end = start
    copies[node, default: Copy()].watermark = start
  }

  /// What counts from an offset on, as it was written.
  func committedBatch(at offset: Offset) -> RecordBatch? {
    guard offset < committed else { return nil }
    return batches[Place(epoch: epochs.epoch(at: offset), offset: offset)]?.content
  }

  /// The committed batches that overlap some offsets.
  func committedBatches(in offsets: Range<Offset>) -> ArraySlice<RecordBatch> {
    let low: Int = log.partitioningIndex { $0.end > offsets.lowerBound }
    return log[low...].prefix { $0.base < offsets.upperBound }
  }

  /// Whether a record is the present value of its key, where the partition is viewed or compacted.
  func isLatest(_ record: Record, at offset: Offset) -> Bool {
    record.value != nil && view?.entries[record.key]?.offset == offset
  }

  /// The state of producers that follows from a complete log.
  func producers(of copy: Copy) -> ProducerTable {
    var (table, next) = (producers, committed)
    while next < copy.end,
      let batch = batches[Place(epoch: copy.epochs.epoch(at: next), offset: next)]?.content
    {
      table.take(batch)
      next = batch.end
    }
    return table
  }

  /// Takes note of a batch behind a copy; returns whether all who have one there have the same, after the same.
  mutating func append(_ batch: RecordBatch, to node: NodeID) -> Bool {
    var digest = Digest()
    let last = copies[node]?.epochs.last ?? .zero
    digest.visit(last)
    digest.visit(batch)
    copies[node, default: Copy()].epochs.append(batch.epoch, at: batch.base)
    copies[node, default: Copy()].end = batch.end
    let place = Place(epoch: batch.epoch, offset: batch.base)
    if let known = batches[place] {
      return known.digest == digest || known.last == last && batch.isRest(of: known.content)
    }
    batches[place] = Batch(digest: digest, content: batch, last: last)
    return true
  }

  /// Takes note that the next batch counts, as a copy has it; returns it and whether it was its turn, or
  /// nil if the batch is unknown.
  mutating func commitNext(
    of copy: Copy
  ) -> (batch: RecordBatch, verdict: ProducerTable.Verdict)? {
    let epoch = copy.epochs.epoch(at: committed)
    guard let batch = batches[Place(epoch: epoch, offset: committed)]?.content else { return nil }
    epochs.append(epoch, at: committed)
    committed = batch.end
    log.append(batch)
    let verdict = batch.producer.map { producers.judge($0) } ?? .next
    producers.take(batch)
    transactions.take(batch)
    if view != nil {
      for batch in filter.take(batch) {
        for (place, record) in batch.records.enumerated() {
          view?.take(record, at: batch.base.advanced(by: place))
        }
      }
    }
    return (batch, batch.marker == nil ? verdict : .next)
  }
}

extension RecordBatch {
  /// Whether compaction can have made it of another batch.
  fileprivate func isRest(of other: RecordBatch) -> Bool {
    let isKept = zip(records, other.records).allSatisfy { $0 == $1 || $0.value == .removed }
    return isKept && end == other.end && producer == other.producer && written == other.written
  }
}

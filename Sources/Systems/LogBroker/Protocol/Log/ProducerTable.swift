import Determinism

/// What a partition remembers of its producers, so that what is sent again is written once (KIP-98).
///
/// It follows from the log, so every replica has it and a new leader goes on where the old one was.
struct ProducerTable: Sendable {
  /// What to do with a batch.
  enum Verdict: Hashable, Sendable {
    /// It is the next one.
    case next
    /// It is here already, from this offset on.
    case repeated(Offset)
    /// Something is missing before it.
    case outOfOrder
    /// The producer has written in a later epoch.
    case fenced
  }

  fileprivate struct Batch: Hashable, Sendable {
    let sequence: UInt64
    let count: Int
    let base: Offset
  }

  fileprivate struct Producer: Hashable, Sendable {
    var epoch: ProducerEpoch
    /// The latest batches of the epoch, oldest first.
    var recent: [Batch] = []

    var next: UInt64 { recent.last.map { $0.sequence + UInt64($0.count) } ?? 0 }

    mutating func take(_ batch: RecordBatch, stamped stamp: ProducerStamp) {
      if epoch != stamp.epoch { self = Producer(epoch: stamp.epoch) }
      guard batch.marker == nil else { return }
      if recent.count >= ProducerTable.remembered { recent.removeFirst() }
      recent.append(Batch(sequence: stamp.sequence, count: batch.records.count, base: batch.base))
    }
  }

  /// How many batches of a producer are recognised when they come again: as many as may be in flight.
  static let remembered = 5

  private var producers = SortedMap<ProducerID, Producer>()
  /// Whether producers may have been forgotten: then one that is not known may go on anywhere (KIP-360).
  private let isPartial: Bool

  /// Creates the table of an empty log, or of one whose beginning is not known any more.
  init(isPartial: Bool = false) {
    self.isPartial = isPartial
  }

  /// Judges a batch before it is written.
  func judge(_ stamp: ProducerStamp) -> Verdict {
    guard let producer = producers[stamp.id] else {
      return stamp.sequence == 0 || isPartial ? .next : .outOfOrder
    }
    guard producer.epoch >= stamp.epoch else { return stamp.sequence == 0 ? .next : .outOfOrder }
    guard producer.epoch == stamp.epoch else { return .fenced }
    if let known = producer.recent.first(where: { $0.sequence == stamp.sequence }) {
      return .repeated(known.base)
    }
    return stamp.sequence == producer.next ? .next : .outOfOrder
  }

  /// Whether a batch has to stay, if only as an empty one, so that a replica that reads the log knows as much.
  func needs(_ batch: RecordBatch) -> Bool {
    guard let stamp = batch.producer, let producer = producers[stamp.id] else { return false }
    guard producer.epoch == stamp.epoch else { return false }
    return batch.marker != nil || producer.recent.contains { $0.base == batch.base }
  }

  /// A producer that another table remembers differently; nil if there is none.
  func firstDifference(from other: ProducerTable) -> ProducerID? {
    producers.keys.first { producers[$0] != other.producers[$0] }
      ?? other.producers.keys.first { producers[$0] == nil }
  }

  /// How many producers it knows.
  var count: Int { producers.count }

  /// The sequence that a producer's next batch should have; nil if the producer is unknown.
  func nextSequence(of producer: ProducerID) -> UInt64? { producers[producer]?.next }

  /// The epoch in which a producer has written; zero for one that is not known.
  func epoch(of producer: ProducerID) -> ProducerEpoch { producers[producer]?.epoch ?? .zero }

  /// Takes note of a batch that was written; a marker has no place in the order of a producer's batches.
  mutating func take(_ batch: RecordBatch) {
    guard let stamp = batch.producer else { return }
    producers[stamp.id, default: Producer(epoch: stamp.epoch)].take(batch, stamped: stamp)
  }
}

extension ProducerTable: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(isPartial, producers.count)
    for (id, producer) in producers {
      visitor.visit(id, producer)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    isPartial = try reader.readFlag()
    for _ in 0..<(try reader.readNumber()) {
      let id = try ProducerID(from: &reader)
      producers[id] = try Producer(from: &reader)
    }
  }
}

extension ProducerTable.Producer: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(epoch, recent)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(epoch: try ProducerEpoch(from: &reader), recent: try reader.readList())
  }
}

extension ProducerTable.Batch: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(sequence, count)
    visitor.visit(base)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      sequence: try reader.readNumber(), count: Int(try reader.readNumber()),
      base: try Offset(from: &reader))
  }
}

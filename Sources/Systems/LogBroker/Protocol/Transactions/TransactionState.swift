import Determinism
import ProtocolKit

/// What the coordinator remembers of a producer: the last record of its name in the log says all.
struct TransactionState: Hashable, Sendable {
  enum Stage: UInt64, Sendable {
    /// Nothing is written yet.
    case idle = 1
    /// Partitions have records, and it is undecided whether they count.
    case open
    /// It is decided how it ends, and partitions have to hear of it.
    case ending
  }

  let producer: TransactionalID
  /// The epoch of the transaction that is open, or of the next one.
  var epoch = ProducerEpoch.zero
  var stage = Stage.idle
  /// Who has records, and must hear how it ends.
  var partitions: [PartitionID] = []
  /// How the last transaction of this life of the producer ended.
  var last: TransactionEnd?

  /// Decides how the transaction ends; all that comes late from it has an epoch of the past.
  mutating func end(_ outcome: TransactionOutcome, reusingEpoch: Bool) {
    last = TransactionEnd(epoch: epoch, outcome: outcome)
    stage = partitions.isEmpty ? .idle : .ending
    if !reusingEpoch { epoch = epoch.next }
  }

  /// What partitions have to hear.
  var markers: [TransactionMarker] {
    guard stage == .ending, let last else { return [] }
    return partitions.map {
      TransactionMarker(producer: producer, partition: $0, end: last, next: epoch)
    }
  }
}

extension TransactionState {
  /// How far its producer is.
  var inWords: Sentence {
    let name: ProducerID = producer.producer
    return switch stage {
    case .idle: "\(name) has no open transaction, and producer epoch \(epoch.number)"
    case .open:
      """
      \(name.transaction(in: epoch)) is open on \
      \(Sentence.list(partitions.map(\.description)))
      """
    case .ending:
      """
      \(name.transaction(in: last?.epoch ?? epoch)) is \(last?.outcome ?? .aborted), and \
      the next one has producer epoch \(epoch.number)
      """
    }
  }
}

extension TransactionState: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(producer, epoch, stage.rawValue)
    visitor.visit(partitions, last)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    producer = try TransactionalID(from: &reader)
    epoch = try ProducerEpoch(from: &reader)
    guard let stage = Stage(rawValue: try reader.readNumber()) else {
      throw reader.failure("the stage of a transaction")
    }
    self.stage = stage
    partitions = try reader.readList()
    last = try reader.readOptional(TransactionEnd.self)
  }
}

import Determinism
import ProtocolKit

/// What somebody wants to be kept in a partition.
struct Record: Hashable, Sendable {
  /// What is kept under a key.
  enum Value: Hashable, Sendable {
    /// What applications write.
    case number(Int64)
    /// What a system that embeds the log writes, in its own encoding.
    case bytes([UInt8])
    /// What the coordinator of transactions remembers.
    indirect case transaction(TransactionState)
    /// How a transaction ended: for those who read, not for applications.
    case marker(TransactionEnd)
    /// What the coordinators of groups remember.
    indirect case group(GroupRecord)
    /// Nothing any more: compaction has taken the record, and its place stays empty.
    case removed
  }

  /// What it is about: compaction keeps the last record of every key.
  let key: UInt64
  /// Tells what its producer wants from all that anybody else wants; sent again, it is the same.
  let intent: Int64
  /// The value; nil deletes the key, as a tombstone.
  let value: Value?

  /// What compaction leaves of a record.
  static let removed = Record(key: 0, intent: 0, value: .removed)
}

/// Who wrote a batch, so that it is written once and in its turn (KIP-98).
struct ProducerStamp: Hashable, Sendable {
  let id: ProducerID
  let epoch: ProducerEpoch
  /// The number of the first record among all that the producer wrote to the partition in this epoch.
  let sequence: UInt64
  /// The name under which it writes in transactions; nil if it does not.
  var transactional: TransactionalID?
}

/// Records that are written, copied and read together.
struct RecordBatch: Hashable, Sendable {
  /// The offset of the first record; the leader gives it out.
  var base = Offset.zero
  /// The epoch of the leader that wrote it.
  var epoch = LeaderEpoch.zero
  /// What that leader's wall clock showed.
  var written = LocalTime(nanoseconds: 0)
  /// Who sent it; nil where no broker looks for repetition.
  var producer: ProducerStamp?
  /// The records, at least one.
  var records: [Record]

  /// The offset behind the last record.
  var end: Offset { base.advanced(by: records.count) }

  /// How a transaction ended, if it says nothing else.
  var marker: TransactionEnd? {
    guard case .marker(let end) = records[0].value else { return nil }
    return end
  }
}

extension Record: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, intent, value)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      key: try reader.readNumber(), intent: try reader.readSigned(),
      value: try reader.readOptional(Value.self))
  }

  var description: String {
    switch value {
    case .group(let record): record.description
    case .transaction(let state): state.inWords.text
    case .number, .bytes, .marker, .removed, nil: "\(intent)"
    }
  }
}

extension Record.Value: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .number(let number): visitor.visit(case: 1, number)
    case .transaction(let state): visitor.visit(case: 2, state)
    case .marker(let end): visitor.visit(case: 3, end)
    case .group(let record): visitor.visit(case: 10, record)
    case .removed: visitor.visit(case: 4)
    case .bytes(let bytes):
      visitor.visit(case: 11, bytes.count)
      for byte in bytes { visitor.visit(UInt64(byte)) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .number(try reader.readSigned())
    case 2: self = .transaction(try TransactionState(from: &reader))
    case 3: self = .marker(try TransactionEnd(from: &reader))
    case 4: self = .removed
    case 10: self = .group(try GroupRecord(from: &reader))
    case 11:
      self = .bytes(try reader.readList(of: UInt64.self).map { UInt8(truncatingIfNeeded: $0) })
    default: throw reader.failure("the value of a record")
    }
  }
}

extension ProducerStamp: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(id, epoch, sequence)
    visitor.visit(transactional)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      id: try ProducerID(from: &reader), epoch: try ProducerEpoch(from: &reader),
      sequence: try reader.readNumber(),
      transactional: try reader.readOptional(TransactionalID.self))
  }
}

extension RecordBatch: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(base, epoch, written.nanoseconds)
    visitor.visit(producer, records)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    base = try Offset(from: &reader)
    epoch = try LeaderEpoch(from: &reader)
    written = LocalTime(nanoseconds: try reader.readSigned())
    producer = try reader.readOptional(ProducerStamp.self)
    records = try reader.readList()
  }
}

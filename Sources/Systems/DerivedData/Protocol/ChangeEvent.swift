import Determinism
import LogBroker
import Replication

/// One state of a row.
struct RowVersion: Hashable, Sendable {
  let key: UInt64
  /// Orders the states of one key: a position of the replication log, or a counter.
  let version: UInt64
  /// Nil if the row is deleted.
  let value: Int64?

  /// Reads the values of an outbox row; the position is the version where the row has none.
  init(outbox values: [Int64], at position: UInt64? = nil) {
    self.init(
      UInt64(values[0]), version: position ?? UInt64(values[1]), value: values.dropFirst(2).first)
  }

  init(_ key: UInt64, version: UInt64, value: Int64?) {
    (self.key, self.version, self.value) = (key, version, value)
  }

  /// The values of its outbox row.
  var outboxValues: [Int64] { [Int64(key), Int64(version)] + (value.map { [$0] } ?? []) }

  /// The row as stories tell it.
  var words: Sentence { Self.words(key, value: value) }

  static func words(_ key: UInt64, value: Int64?) -> Sentence {
    "\(DatabaseRow(key, values: value.map { [$0] } ?? []).subject)"
  }
}

extension Subject {
  /// The connector's place in the replication log, which stories about a gap follow.
  static let stream: Subject = Subject("stream", name: "stream")

  static let slot: Subject = Subject("key", name: ReplicatedDatabase.slotKey)

  /// The change at an LSN, which a gap in the stream may skip.
  static func change(at position: UInt64) -> Subject { Subject("change", name: position) }

  /// The entry of a key in an index's postings of a term.
  static func posting(of key: UInt64, under term: UInt64) -> Subject {
    Subject("posting", name: "\(key)/\(term)")
  }

  static func subscription(of client: some CustomStringConvertible) -> Subject {
    Subject("subscription", name: client)
  }

  static func outboxRow(_ key: UInt64) -> Subject {
    Subject("outbox row", name: key - Tables.outbox.lowerBound)
  }
}

/// The value of a record in the change topic; delivery is at least once.
struct ChangeEvent: Hashable, Sendable {
  enum Kind: UInt8, Sendable {
    /// A row has changed.
    case change = 1
    /// A snapshot has read a row.
    case read
    /// A snapshot begins that replaces every row of the partition.
    case begin
    /// The snapshot is complete as of `row.version`.
    case end
    /// A store that restarts looks for the end of the partition.
    case barrier
  }

  let kind: Kind
  /// The publisher's incarnation; consumers ignore the delayed events of an earlier one.
  let epoch: UInt64
  let row: RowVersion

  /// The event as a record of a partition.
  func record(in partition: Int) -> TopicRecord {
    var writer = ByteWriter()
    encode(into: &writer)
    let key = kind == .change || kind == .read ? row.key : .max
    return TopicRecord(partition: partition, key: key, value: writer.bytes)
  }

  /// The same, followed by a tombstone if the row is deleted, so that compaction can drop the key.
  func records(in partition: Int) -> [TopicRecord] {
    guard kind == .change, row.value == nil else { return [record(in: partition)] }
    return [record(in: partition), TopicRecord(partition: partition, key: row.key, value: [])]
  }

  /// The event as stories tell it.
  var words: Sentence {
    switch kind {
    case .change: "\(row.words) (version \(row.version))"
    case .read: "snapshot row \(row.words) (version \(row.version))"
    case .begin: "the begin of a snapshot at LSN \(row.version)"
    case .end: "the end of a snapshot at LSN \(row.version)"
    case .barrier: "a barrier"
    }
  }
}

extension ChangeEvent {
  /// Decodes a record; nil for a tombstone.
  init?(_ record: TopicRecord) {
    guard !record.value.isEmpty else { return nil }
    var reader = ByteReader(record.value)
    guard let event = try? ChangeEvent(from: &reader) else {
      preconditionFailure("the topic has only change events and tombstones")
    }
    self = event
  }
}

extension ChangeEvent: TopicValue {
  static func text(of record: TopicRecord) -> String {
    guard let event = ChangeEvent(record) else { return "key \(record.key): tombstone" }
    // A narrow cell shows only the beginning.
    guard event.kind == .read else { return event.words.text }
    return "\(event.row.words.text) (version \(event.row.version), from a snapshot)"
  }
}

extension RowVersion: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, version, value)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      try reader.readNumber(), version: try reader.readNumber(),
      value: try reader.readOptional(Int64.self))
  }
}

extension ChangeEvent: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(case: kind.rawValue, epoch, row)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    guard let kind = Kind(rawValue: try reader.readByte()) else {
      throw reader.failure("a change event")
    }
    self.init(kind: kind, epoch: try reader.readNumber(), row: try RowVersion(from: &reader))
  }
}

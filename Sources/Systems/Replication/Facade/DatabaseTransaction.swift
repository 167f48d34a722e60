public import Determinism

/// A key with its values; a row without values is absent.
public struct DatabaseRow: Hashable, Sendable {
  /// Its key.
  public let key: UInt64
  /// Its values.
  public let values: [Int64]

  /// Creates a row.
  public init(_ key: UInt64, values: [Int64]) {
    (self.key, self.values) = (key, values)
  }
}

/// Writes to several rows of one shard that commit atomically, if every expected row is as given.
///
/// Expecting what a query returned gives optimistic concurrency control; expecting an absent row, a unique constraint.
public struct DatabaseTransaction: Hashable, Sendable {
  /// The rows that must be exactly so.
  public let expected: [DatabaseRow]
  /// The rows to write, each key at most once; one without values is deleted.
  public let writes: [DatabaseRow]

  /// Creates a transaction.
  public init(expecting expected: [DatabaseRow] = [], writes: [DatabaseRow]) {
    assert(
      writes.indices.allSatisfy { index in
        !writes[..<index].contains { $0.key == writes[index].key }
      },
      "a record changes a row at most once")
    (self.expected, self.writes) = (expected, writes)
  }
}

extension DatabaseRow: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, values)
  }

  /// Reads a row.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try reader.readNumber(), values: try reader.readList())
  }

  /// The row with these values, as stories follow it.
  public var subject: Subject { Subject("row", name: description) }

  /// The row in words.
  public var description: String {
    "key \(key) = "
      + (values.isEmpty ? "nothing" : values.map(\.description).joined(separator: ", "))
  }
}

extension DatabaseTransaction: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every field.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(expected, writes)
  }

  /// Reads a transaction.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    (expected, writes) = (try reader.readList(), try reader.readList())
  }

  /// The transaction in words.
  public var description: String { description(of: \.description) }

  /// The same, with other words for its rows.
  func description(of words: (DatabaseRow) -> String) -> String {
    func list(_ rows: [DatabaseRow]) -> String {
      rows.prefix(2).map(words).joined(separator: "; ")
        + (rows.count > 2 ? " and \(rows.count - 2) more" : "")
    }
    return "set \(list(writes))" + (expected.isEmpty ? "" : " if \(list(expected))")
  }
}

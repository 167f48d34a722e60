import Determinism

/// The value of a row: a number, or a list for the list-append workload.
enum RowValue: Hashable, Sendable {
  case number(Int64)
  case list([Int64])

  /// The most elements of a list, which keeps a row within a page of a storage engine.
  static let longestList: Int = 48

  /// The number; zero for a list.
  var number: Int64 { if case .number(let number) = self { number } else { 0 } }

  /// The elements; none for a number.
  var elements: [Int64] { if case .list(let elements) = self { elements } else { [] } }
}

extension RowValue: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .number(let number):
      visitor.visit(false)
      visitor.visit(signed: number)
    case .list(let elements):
      visitor.visit(true)
      visitor.visit(elements)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self = try reader.readFlag() ? .list(try reader.readList()) : .number(try reader.readSigned())
  }

  var description: String {
    switch self {
    case .number(let number): "\(number)"
    case .list(let elements): "[\(elements.map { "\($0)" }.joined(separator: " "))]"
    }
  }
}

/// A key with its value; in a write set, no value is a delete.
struct Row: Hashable, Sendable {
  let key: UInt64
  let value: RowValue?

  /// The keys that clients can use; the server keeps its own rows above them.
  static let table: Range<UInt64> = 0..<1 << 62
}

extension Row: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(key, value)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(key: try reader.readNumber(), value: try reader.readOptional(RowValue.self))
  }
}

extension [Row] {
  /// The same rows in key order, with one of them replaced, added or deleted.
  mutating func apply(_ change: Row) {
    let place = firstIndex { $0.key >= change.key } ?? count
    if place < count, self[place].key == change.key { remove(at: place) }
    if change.value != nil { insert(change, at: place) }
  }

  /// The rows for a note, such as `key 1 = 10, key 2 = 20`.
  var sentence: Sentence {
    guard !isEmpty else { return "no rows" }
    return enumerated().reduce("") { (text: Sentence, entry) in
      let (place, row) = entry
      let state = row.value.map { "= \($0)" } ?? "deleted"
      return "\(text)\(place == 0 ? "" : ", ")key \(Subject("key", name: row.key)) \(state)"
    }
  }
}

extension UInt64 {
  /// The range of this key alone.
  var alone: Range<UInt64> { self..<self + 1 }
}

extension Range<UInt64> {
  /// The range for a note, such as `key 3` or `keys 0 to 7`.
  var sentence: Sentence {
    if self == Row.table { return "the table" }
    if upperBound - lowerBound == 1 { return "key \(Subject("key", name: lowerBound))" }
    return "keys \(Subject("key", name: lowerBound)) to \(upperBound - 1)"
  }
}

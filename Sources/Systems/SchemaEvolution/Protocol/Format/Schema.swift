import Determinism

/// The type of a field, named and encoded as in Protocol Buffers.
enum FieldType: UInt8, Hashable, Sendable, CaseIterable {
  /// A varint from 0 to 2^32 - 1.
  case uint32 = 1
  /// A zigzag varint; on the wire only the writer's schema tells it from `uint32`.
  case sint64
  /// Length-delimited UTF-8.
  case string
}

/// The value of a field.
enum FieldValue: Hashable, Sendable {
  case integer(Int64)
  case text(String)
}

/// A field of a schema: applications know it by its name, and the wire by its tag.
struct Field: Hashable, Sendable {
  var tag: UInt64
  var name: String
  var type: FieldType
  /// Nil if the field is required.
  var defaultValue: FieldValue?
}

/// The fields of a record, and the tags that no field may have any more.
struct Schema: Hashable, Sendable {
  /// The field that a rewriter increments; every schema has it.
  static let revision: Field = Field(tag: 1, name: "revision", type: .uint32)

  let fields: [Field]
  let reserved: [UInt64]

  /// Creates the canonical form, so that order does not make two schemas differ.
  init(_ fields: [Field], reserved: [UInt64] = []) {
    self.fields = fields.sorted { ($0.tag, $0.name) < ($1.tag, $1.name) }
    self.reserved = reserved.sorted()
  }

  func field(tagged tag: UInt64) -> Field? { fields.first { $0.tag == tag } }

  func field(named name: String) -> Field? { fields.first { $0.name == name } }
}

/// A record as an application sees it: values by field name.
typealias Row = SortedMap<String, FieldValue>

extension Row {
  /// The row as notes and findings show it.
  var text: String { "{" + map { "\($0.key): \($0.value)" }.joined(separator: ", ") + "}" }
}

extension FieldValue: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .integer(let number): visitor.visit(case: 1, number)
    case .text(let text):
      visitor.visit(case: 2)
      visitor.visit(text)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .integer(try reader.readSigned())
    case 2: self = .text(try reader.readText())
    default: throw reader.failure("a field value")
    }
  }

  var description: String {
    switch self {
    case .integer(let number): "\(number)"
    case .text(let text): "\"\(text)\""
    }
  }
}

extension Field: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(tag)
    visitor.visit(name)
    visitor.visit(case: type.rawValue, defaultValue)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    let (tag, name) = (try reader.readNumber(), try reader.readText())
    guard let type = FieldType(rawValue: try reader.readByte()) else {
      throw reader.failure("a field type")
    }
    let defaultValue = try reader.readOptional(FieldValue.self)
    self.init(tag: tag, name: name, type: type, defaultValue: defaultValue)
  }

  var description: String {
    "\(type) \(name) = \(tag)" + (defaultValue.map { " [default \($0)]" } ?? "")
  }
}

extension Schema: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(fields, reserved)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(try reader.readList(), reserved: try reader.readList())
  }

  var description: String {
    let tags = reserved.map { "\($0)" }.joined(separator: ", ")
    let parts = fields.map(\.description) + (reserved.isEmpty ? [] : ["reserved \(tags)"])
    return "{" + parts.joined(separator: "; ") + "}"
  }
}

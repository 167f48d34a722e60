import Determinism

/// A stream of records with one registry subject, a partition for producers and one for the rewriter.
struct Topic: WrappedNumber, CustomStringConvertible {
  static let names: [String] = ["orders", "payments", "users", "stock"]
  /// The partition that holds the registry's state.
  static let schemasPartition: Int = 0

  let number: UInt64

  init(_ number: UInt64) { self.number = number }

  /// The topic that a partition other than `schemasPartition` belongs to.
  init(partition: Int) { number = UInt64((partition - 1) / 2) }

  var index: Int { Int(number) }
  var inputPartition: Int { 1 + 2 * index }
  var outputPartition: Int { 2 + 2 * index }
  var description: String { Self.names[index] }
}

/// A schema in the history of a topic's subject.
struct SchemaVersion: Hashable, Sendable {
  let topic: Topic
  /// Its place in that history, from one.
  let number: Int
  let id: SchemaID
  let schema: Schema
}

extension SchemaVersion: BinaryCodable, Visitable, SentenceSubject {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(topic, number)
    visitor.visit(id, schema)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(
      topic: try Topic(from: &reader), number: Int(clamping: try reader.readNumber()),
      id: try SchemaID(from: &reader), schema: try Schema(from: &reader))
  }

  var description: String { "\(topic) v\(number)" }
  var subject: Subject { Subject("schema version", name: self) }
}

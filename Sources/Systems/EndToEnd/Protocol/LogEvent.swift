import Determinism
import LogBroker
import ProtocolKit

/// The value of a record in the log; any of them may be there several times.
enum LogEvent: Hashable, Sendable {
  /// A claim of a name, or a transfer that is to be debited.
  case request(Call)
  /// A transfer that has been debited and is to be credited.
  case credit(Call)
  /// One event of a cart, with its place among them.
  case item(cart: Token, index: Int, event: Int64)
  /// A cart's manifest: how many events it has.
  case seal(cart: Token, count: Int)

  var operation: Token {
    switch self {
    case .request(let call), .credit(let call): call.operation
    case .item(let cart, _, _), .seal(let cart, _): cart
    }
  }

  func record(in partition: Int) -> TopicRecord {
    var writer = ByteWriter()
    encode(into: &writer)
    return TopicRecord(partition: partition, key: operation.number, value: writer.bytes)
  }

  init?(_ record: TopicRecord) {
    var reader = ByteReader(record.value)
    try? self.init(from: &reader)
  }

  static func words(ofCartEvent event: Int64) -> String {
    event > 0 ? "add item \(event)" : "remove item \(-event)"
  }
}

extension LogEvent: BinaryCodable, Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let call): visitor.visit(case: 1, call)
    case .credit(let call): visitor.visit(case: 2, call)
    case .item(let cart, let index, let event):
      visitor.visit(case: 3, cart, index)
      visitor.visit(signed: event)
    case .seal(let cart, let count): visitor.visit(case: 4, cart, count)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .request(try Call(from: &reader))
    case 2: self = .credit(try Call(from: &reader))
    case 3:
      self = .item(
        cart: try Token(from: &reader), index: Int(try reader.readNumber()),
        event: try reader.readSigned())
    case 4: self = .seal(cart: try Token(from: &reader), count: Int(try reader.readNumber()))
    default: throw reader.failure("an event")
    }
  }

  var description: String {
    switch self {
    case .request(let call): "\"\(call.command)\""
    case .credit(let call): "the credit of \"\(call.command)\""
    case .item(_, let index, let event): "event \(index + 1), \"\(Self.words(ofCartEvent: event))\""
    case .seal(_, let count): "the seal for \(count, of: "event")"
    }
  }
}

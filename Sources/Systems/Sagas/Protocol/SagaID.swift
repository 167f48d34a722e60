import Determinism
import ProtocolKit

/// The identity of a saga: whose it is, and the customer's number for it.
///
/// The customer gives it, so asking again is asking for the same saga, and every step and every
/// compensation is known by it and its place in the saga.
struct SagaID: Hashable, Comparable, Sendable {
  /// Who asked for it.
  let customer: NodeID
  /// The customer's number for it; later ones are higher.
  let number: UInt64

  /// Creates the identity of a saga.
  init(customer: NodeID, number: UInt64) {
    self.customer = customer
    self.number = number
  }

  /// Whether one comes before another: by customer, then by number.
  static func < (left: SagaID, right: SagaID) -> Bool {
    (left.customer, left.number) < (right.customer, right.number)
  }
}

extension SagaID: BinaryCodable, Visitable {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(customer, number)
  }

  /// Reads an identity.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(customer: try NodeID(from: &reader), number: try reader.readNumber())
  }
}

extension SagaID: SentenceSubject {
  /// The customer and the number, such as `n7/12`.
  var description: String { "\(customer)/\(number)" }

  /// The saga.
  var subject: Subject { Subject("saga", name: self) }
}

/// What a customer wants: a seat and a room on one day, at a price.
struct Trip: Hashable, Sendable {
  /// The day of the flight and of the night in the hotel.
  let day: UInt64
  /// What it costs.
  let price: Int64

  /// Creates a wish.
  init(day: UInt64, price: Int64) {
    self.day = day
    self.price = price
  }
}

extension Trip: BinaryCodable, Visitable, CustomStringConvertible {
  /// Shows every field.
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(day, price)
  }

  /// Reads a wish.
  init(from reader: inout ByteReader) throws(DecodingFailure) {
    self.init(day: try reader.readNumber(), price: try reader.readSigned())
  }

  /// The day and the price.
  var description: String { "day \(day) for \(price)" }
}

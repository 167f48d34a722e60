public import Determinism
public import ProtocolKit
import Simulation

// These defaults stand in this module, so that they cannot make the witnesses of code that imports only
// `ProtocolKit` ambiguous, and so that no built-in system falls back on reflection unnoticed.
extension WireMessage {
  /// Visits every field by reflection; sets and dictionaries in an order that does not depend on hashing.
  ///
  /// That takes microseconds. A message that implements this method itself takes nanoseconds.
  public func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(Reflected.exactText(of: self))
  }

  /// The name of its case or type with its fields, such as `vote(term: 3)`.
  public var description: String { Reflected.description(of: self) }
}

extension WireMessage where Self: BinaryCodable {
  /// A record is encoded by this method, and its `init(from:)` could not read the text of reflection.
  @available(*, unavailable, message: "a message that is also a record must implement visitFields")
  public func visitFields(_ visitor: inout some FieldVisitor) {}
}

extension WireMessage where Self: WrappedNumber {
  /// Visits the number.
  public func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(number) }
}

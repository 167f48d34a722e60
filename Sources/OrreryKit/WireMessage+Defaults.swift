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

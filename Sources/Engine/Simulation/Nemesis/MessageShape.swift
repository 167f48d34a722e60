import Determinism
import ProtocolKit

/// A message whose fields do not show its type, such as one of an external program.
package protocol ShapedMessage {
  /// A hash that all messages of its type share; nil if it says nothing about the program.
  var shape: UInt64? { get }
}

/// Tells the type of a message from its first few cases and flags, without knowing the protocol.
struct MessageShape: FieldVisitor {
  /// Enough for a packet in a wrapper; further cases mostly belong to a payload.
  private static let mostCases: Int = 3

  private var cases: Int = 0
  private var value: UInt64 = 0

  // Only runs with a nemesis or an adversary come here, so it is compiled once for all systems.
  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  static func of(_ message: some WireMessage) -> UInt64? {
    if let shaped = message as? any ShapedMessage { return shaped.shape }
    var shape: MessageShape = MessageShape()
    message.visitFields(&shape)
    return shape.value
  }

  mutating func visit(case number: UInt8) {
    guard cases < Self.mostCases else { return }
    (cases, value) = (cases + 1, value << 8 | UInt64(number))
  }

  func visit(_ number: UInt64) {}

  func visit(signed number: Int64) {}

  func visit(_ text: String) {}
}

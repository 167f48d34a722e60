import Determinism

/// Values as 32 bits: small whole numbers stand for themselves, so that most need no look-up.
///
/// A code ends in the bit 0 for those, in 11 for other whole numbers, and in 01 for the rest.
@usableFromInline
package struct ValueCodes: Sendable {
  /// The code of `nil`.
  @inlinable package static var none: UInt32 { 1 }

  /// The code of a whole number below 2^31.
  @inlinable package static func code(ofSmall number: UInt32) -> UInt32 { number << 1 }

  private var large: IntegerNumbering = IntegerNumbering()
  private var others: Numbering<Value> = Numbering()

  package init() { _ = others.number(of: .none) }

  package subscript(code: UInt32) -> Value {
    guard code & 1 == 1 else { return .integer(Int64(code >> 1)) }
    return code & 2 == 0 ? others[code >> 2] : .integer(large.integers[Int(code >> 2)])
  }

  package mutating func code(of value: Value) -> UInt32 {
    switch value {
    case .integer(let number): code(ofInteger: number)
    case .none: Self.none
    default: others.number(of: value) << 2 | 1
    }
  }

  mutating func code(ofInteger number: Int64) -> UInt32 {
    number >= 0 && number < 1 << 31
      ? Self.code(ofSmall: UInt32(number)) : UInt32(large.number(of: number)) << 2 | 3
  }
}

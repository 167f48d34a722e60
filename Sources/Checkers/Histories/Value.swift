/// What operations take and return: a small, self-describing value in the vocabulary of Jepsen's EDN.
public enum Value: Hashable, Sendable {
  /// No value: `nil` in EDN. For the result of a read it means "the key is absent".
  case none
  /// A truth value.
  case boolean(Bool)
  /// A whole number.
  case integer(Int64)
  /// A literal without a case of its own, in EDN; equal only if written alike.
  ///
  /// Fractions, ratios and big integers, but also symbols, characters and tagged values. Readers give
  /// equal literals one canonical spelling.
  case number(String)
  /// A string.
  case text(String)
  /// A keyword, stored without its leading colon.
  case keyword(String)
  /// Values in order, such as the `[expected new]` of a compare-and-set.
  case list([Value])

  /// Whether two values are the same; strings are compared by code points, not by canonical equivalence.
  public static func == (left: Value, right: Value) -> Bool {
    switch (left, right) {
    case (.none, .none): true
    case (.boolean(let left), .boolean(let right)): left == right
    case (.integer(let left), .integer(let right)): left == right
    case (.number(let left), .number(let right)), (.text(let left), .text(let right)),
      (.keyword(let left), .keyword(let right)):
      left == right && left.utf8.elementsEqual(right.utf8)
    case (.list(let left), .list(let right)): left == right
    default: false
    }
  }
}

extension Value: CustomStringConvertible {
  /// The value as EDN writes it.
  public var description: String {
    switch self {
    case .none: "nil"
    case .boolean(let flag): flag ? "true" : "false"
    case .integer(let number): String(number)
    case .number(let digits): digits
    case .text(let text): EDNWriter.quoted(text)
    case .keyword(let name): ":\(name)"
    case .list(let values): "[\(values.map(\.description).joined(separator: " "))]"
    }
  }
}

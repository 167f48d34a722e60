import Determinism
public import Histories

extension Operation {
  /// What the operation returned if it succeeded.
  public var output: Value? {
    if case .ok(let value) = completion { value } else { nil }
  }

  /// The place of the completion, or one after every event when the operation never ended.
  public var end: Int { completedAt ?? .max }

  /// Whether the operation certainly did not happen.
  public var hasFailed: Bool { completion == .fail }
}

extension Value {
  /// The elements of a list, or nil for any other value; `nil` is the empty list.
  public var elements: [Value]? {
    switch self {
    case .list(let elements): elements
    case .none: []
    default: nil
    }
  }

  /// The whole number, if it is one.
  public var integer: Int64? {
    if case .integer(let number) = self { number } else { nil }
  }

  /// The word of a keyword or string; JSON has only strings.
  public var word: String? {
    switch self {
    case .keyword(let word), .text(let word): word
    default: nil
    }
  }
}

extension [OperationID] {
  /// The operations in order, each once.
  public var distinct: [OperationID] {
    let sorted = sorted()
    return sorted.indices.filter { $0 == 0 || sorted[$0 - 1] != sorted[$0] }.map { sorted[$0] }
  }
}

extension Value {
  /// Whether this value comes before another in the total order used wherever order must not depend
  /// on the input: by kind (nil, booleans, integers, other numbers, strings, keywords, lists), then by content.
  func precedes(_ other: Value) -> Bool {
    switch (self, other) {
    case (.boolean(let left), .boolean(let right)): !left && right
    case (.integer(let left), .integer(let right)): left < right
    case (.number(let left), .number(let right)), (.text(let left), .text(let right)),
      (.keyword(let left), .keyword(let right)):
      // Canonically equivalent strings are different values, and need an order too.
      left == right ? left.utf8.lexicographicallyPrecedes(right.utf8) : left < right
    case (.list(let left), .list(let right)):
      left.lexicographicallyPrecedes(right) { $0.precedes($1) }
    default: rank < other.rank
    }
  }

  /// The place of the kind of the value in that order.
  var rank: Int {
    switch self {
    case .none: 0
    case .boolean: 1
    case .integer: 2
    case .number: 3
    case .text: 4
    case .keyword: 5
    case .list: 6
    }
  }
}

import Checking
import Determinism
import Histories

/// The operations of a history on one object, in order of invocation.
struct ObjectHistory: Sequence {
  /// The object, or `none` when the history is about a single one.
  let key: Value
  private let history: History
  private let positions: [Int]

  /// The number of operations.
  var count: Int { positions.count }

  /// Tells a history apart by key, in the order in which the keys are first mentioned.
  static func all(of history: History) -> [ObjectHistory] {
    var numbers = Numbering<Value>()
    var positions: [[Int]] = []
    for (position, operation) in history.operations.enumerated() {
      let number = Int(numbers.number(of: operation.invocation.key))
      if number == positions.count { positions.append([]) }
      positions[number].append(position)
    }
    return zip(numbers.elements, positions).map {
      ObjectHistory(key: $0, history: history, positions: $1)
    }
  }

  /// Visits every operation with its identity.
  func makeIterator() -> some IteratorProtocol<(id: OperationID, operation: Operation)> {
    positions.lazy.map { (OperationID($0), history.operations[$0]) }.makeIterator()
  }
}

extension Operation {
  /// The complaint about a function that a checker knows nothing of.
  func foreign(_ checker: String, fix: String) -> SpecificationError {
    SpecificationError(
      self, message: "\(checker) has no function '\(invocation.function)'",
      fix: "\(fix), or choose another checker")
  }
}

import Determinism
public import Histories

extension Explanation {
  /// What the impossible operation found in a register although no operation had written it by then.
  ///
  /// Nearly always the register held it before the history began. Cost: O(n) for n operations.
  public func unwrittenValue(in history: History) -> Value? {
    let blamed = history.operations[operation.position]
    guard case .ok(let output) = blamed.completion else { return nil }
    let found: Value
    switch (blamed.invocation.function, blamed.invocation.input) {
    case ("read", .none), ("get", _): found = output
    case ("cas", .list(let pair)) where pair.count == 2 && output != .boolean(false):
      found = pair[0]
    default: return nil
    }
    let isOverwritten = history.operations.contains { other in
      let call = other.invocation
      guard call.key == blamed.invocation.key, other.completion != .fail,
        other.invokedAt < event, other.invokedAt != blamed.invokedAt
      else { return false }
      let writes = ["write", "put", "cas", "delete"].contains(call.function)
      var written = call.input
      if call.function == "cas", case .list(let pair) = call.input { written = pair.last ?? .none }
      // After a write that had completed it is too late for an initial value.
      guard case .ok = other.completion, let end = other.completedAt else {
        return writes && written == found
      }
      return writes && (written == found || end < blamed.invokedAt)
    }
    return found == .none || isOverwritten ? nil : found
  }
}

import Determinism

extension Value {
  /// The names of micro-operations on registers and lists; JSON has them as strings.
  private static let accessNames: [String] = ["r", "w", "append", "read", "write"]

  /// The name and the arguments of a micro-operation such as `[:w :x 1]`; nil for any other value.
  var access: (name: String, arguments: ArraySlice<Value>)? {
    guard case .list(let parts) = self, parts.count == 2 || parts.count == 3 else { return nil }
    switch parts[0] {
    case .keyword(let name), .text(let name):
      return Self.accessNames.contains(name) ? (name, parts.dropFirst()) : nil
    default: return nil
    }
  }

  /// Whether this is a list of one or more micro-operations on registers or lists.
  var isTransaction: Bool {
    guard case .list(let steps) = self else { return false }
    return !steps.isEmpty && steps.allSatisfy { $0.access != nil }
  }

  /// What the reads among these micro-operations returned.
  var readResults: [Value] {
    (elements ?? []).compactMap { step in
      guard let access = step.access, access.name == "r" || access.name == "read" else {
        return nil
      }
      return access.arguments.dropFirst().first
    }
  }
}

extension History {
  /// Whether all operations are lists of micro-operations, whatever their functions are called.
  ///
  /// One that is invoked without any may only return reads: a register could hold such a list.
  package var consistsOfTransactions: Bool {
    var hasSteps = false
    for operation in operations {
      let input = operation.invocation.input
      if input.isTransaction {
        hasSteps = true
      } else {
        guard input == .none || input == .list([]) else { return false }
        guard let output = operation.output, output != .none else { continue }
        guard output.readResults.count == output.elements?.count else { return false }
      }
    }
    return hasSteps
  }

  /// Whether some micro-operation is an append.
  package var appendsInTransactions: Bool {
    operations.contains { operation in
      operation.invocation.input.elements?.contains { $0.access?.name == "append" } == true
    }
  }

  /// Whether every argument is a pair of a key and a transaction.
  package var pairsKeysWithTransactions: Bool {
    var hasSteps = false
    for operation in operations {
      guard operation.invocation.key == .none, case .list(let pair) = operation.invocation.input,
        pair.count == 2, pair[1].isTransaction || pair[1] == .list([])
      else { return false }
      hasSteps = hasSteps || pair[1].isTransaction
    }
    return hasSteps
  }

  /// Whether the operations are transactions, and not all have the same key of their own.
  var hasKeyedTransactions: Bool {
    let first = operations.first?.invocation.key
    return operations.contains { $0.invocation.key != first } && consistsOfTransactions
  }

  /// Whether transactions with different keys make the same write, which those of one store do not.
  var repeatsWritesAcrossKeys: Bool {
    // Looked up, never iterated.
    var owners: [ArraySlice<Value>: Value] = [:]
    for operation in operations where operation.completion != .fail {
      let key = operation.invocation.key
      for step in operation.invocation.input.elements ?? [] {
        guard let access = step.access, access.name != "r", access.name != "read" else { continue }
        if let other = owners.updateValue(key, forKey: access.arguments), other != key {
          return true
        }
      }
    }
    return false
  }
}

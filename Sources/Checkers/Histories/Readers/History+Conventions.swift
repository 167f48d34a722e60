import Determinism

/// What files say by convention, whatever they are written in.
extension History {
  /// Functions whose argument a client may only know when they have completed.
  private static let mutators = [
    "write", "put", "add", "append", "insert", "enqueue", "enq", "push",
  ]

  /// Whether some read was invoked with `[key nil]`, and every other argument is a pair, too.
  var namesKeysInReads: Bool {
    var isNamed = false
    for operation in operations {
      let call = operation.invocation
      guard call.key == .none, case .list(let pair) = call.input, pair.count == 2 else {
        return false
      }
      if call.function == "read" || call.function == "get", pair[1] == .none { isNamed = true }
    }
    return isNamed
  }

  /// Whether every operation that succeeded returned a pair.
  var answersInPairs: Bool {
    operations.allSatisfy { $0.output == nil || $0.output?.elements?.count == 2 }
  }

  /// Gives functions other names.
  mutating func rename(by names: [String: String]) {
    guard !names.isEmpty else { return }
    for place in operations.indices {
      if let name = names[operations[place].invocation.function] {
        operations[place].invocation.function = name
      }
    }
  }

  /// Takes the arguments that only completions name over to the invocations.
  ///
  /// Returns what is strange about the others: a `write` that completed with another value.
  mutating func completeArguments() -> [String] {
    var contradictions: [OperationID] = []
    for place in operations.indices {
      guard case .ok(let result) = operations[place].completion, result != .none else { continue }
      if case .boolean = result { continue }
      let call = operations[place].invocation
      if call.input == .none, Self.mutators.contains(call.function) {
        operations[place].invocation.input = result
      } else if call.function == "write", call.input != result, !call.input.isTransaction {
        contradictions.append(OperationID(place))
      }
    }
    guard let first = contradictions.first else { return [] }
    let call = operations[first.position]
    let more = contradictions.count > 1 ? ", and \(contradictions.count - 1) more like it" : ""
    return [
      "process \(call.invocation.process.number) invoked \(call.invocation.words()), but completed it "
        + "with \(call.completion.words(to: call.invocation))\(more); what was invoked counts"
    ]
  }
}

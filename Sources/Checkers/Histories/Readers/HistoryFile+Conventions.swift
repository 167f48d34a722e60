import Determinism

/// What files of transactions leave open.
extension HistoryFile {
  /// Decides whether transactions with different keys of their own belong to different stores.
  ///
  /// Elle ignores `:key`, where tests keep such things as request IDs; other formats mean an object.
  mutating func settleStores(separating choice: Bool?) {
    guard choice != true, history.hasKeyedTransactions else { return }
    let isOfJepsen = [.edn, .json, .store].contains(format)
    guard choice == false || isOfJepsen && !history.repeatsWritesAcrossKeys else {
      return notices.append(
        "each key of a transaction is taken for a separate store"
          + (isOfJepsen ? ", because different keys repeat the same write" : "")
          + "; --key none takes them for one")
    }
    for place in history.operations.indices { history.operations[place].invocation.key = .none }
    guard choice == nil else { return }
    notices.append(
      "the :key of transactions is ignored, as in Elle; --key field takes each for a separate store"
    )
  }

  /// Takes 0 in the reads of registers for nil, unless a transaction writes 0; says so if it did.
  package mutating func readZerosAsNil() {
    func isZero(_ step: Value, named name: String) -> Bool {
      step.access.map { $0.name == name && $0.arguments.dropFirst() == [.integer(0)] } == true
    }
    let writesZero = history.operations.contains { operation in
      operation.invocation.input.elements?.contains { isZero($0, named: "w") } == true
    }
    guard !writesZero else { return }
    var hasChanged = false
    for place in history.operations.indices {
      guard let steps = history.operations[place].output?.elements,
        steps.contains(where: { isZero($0, named: "r") })
      else { continue }
      let changed: [Value] = steps.map { step in
        guard isZero(step, named: "r"), let parts = step.elements else { return step }
        return .list([parts[0], parts[1], .none])
      }
      history.operations[place].completion = .ok(.list(changed))
      hasChanged = true
    }
    if hasChanged { notices.append("reads of 0 count as nil: Maelstrom never writes 0") }
  }

  /// Adds something that was assumed about the file.
  package mutating func note(_ notice: String) { notices.append(notice) }
}

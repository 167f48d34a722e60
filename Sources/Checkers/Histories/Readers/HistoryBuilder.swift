import Determinism

/// Pairs invocations with completions by process, and reports what does not fit together.
struct HistoryBuilder {
  private(set) var history = History()
  /// Where each event begins in its file, in the order of events.
  private(set) var places: ContiguousArray<Int> = []
  /// The names of processes that have some, by number.
  var processNames: [String] = []
  /// The open operation of each process; looked up, never iterated.
  private var open: [ProcessID: OperationID] = [:]

  private func name(of process: ProcessID) -> String {
    let place = Int(clamping: process.number)
    return processNames.indices.contains(place) ? processNames[place] : "\(process.number)"
  }

  /// The operation that a process has not completed.
  func openOperation(of process: ProcessID) -> OperationID? { open[process] }

  /// What a process is waiting for.
  func openInvocation(of process: ProcessID) -> Invocation? {
    open[process].map { history.operations[$0.position].invocation }
  }

  /// Completes a process's open operation without looking at its values; nil if it has none.
  mutating func close(
    _ process: ProcessID, as completion: Completion, at offset: Int, time: Instant?
  ) -> OperationID? {
    guard let id = open.removeValue(forKey: process) else { return nil }
    history.complete(id, as: completion, at: time)
    places.append(offset)
    return id
  }

  /// Adds an invocation found at an offset of the source.
  mutating func invoke(
    _ invocation: Invocation, at offset: Int, of source: SourceText, time: Instant? = nil
  ) throws(HistoryError) {
    let process = invocation.process
    let id = history.invoke(invocation, at: time)
    places.append(offset)
    if let previous = open.updateValue(id, forKey: process) {
      let function = history.operations[previous.position].invocation.function
      throw source.error(
        at: offset,
        message:
          "process \(name(of: process)) invokes \(invocation.function) while its \(function) is open",
        fix: "complete the \(function) first, with info if its outcome is unknown")
    }
  }

  /// Adds a completion found at an offset of the source.
  ///
  /// A completion that does not fit is reported at `place`, where its function stands.
  mutating func complete(
    _ process: ProcessID, function: String, as completion: Completion, at offset: Int,
    pointing place: Int? = nil, of source: SourceText, time: Instant? = nil,
    partialResult: Value = .none, key: Value? = nil
  ) throws(HistoryError) {
    guard let id = open.removeValue(forKey: process) else {
      throw source.error(
        at: place ?? offset,
        message: "process \(name(of: process)) completes \(function) without having invoked it",
        fix: "add the invocation, or remove this completion")
    }
    let invocation = history.operations[id.position].invocation
    let invoked = invocation.function
    guard invoked == function else {
      throw source.error(
        at: place ?? offset,
        message: "process \(name(of: process)) invoked \(invoked) but completes \(function)",
        fix: "give both the same function")
    }
    try invocation.require(key: key, at: offset, of: source)
    if case .ok(let result) = completion {
      try invocation.requireSameSteps(in: result, at: offset, of: source)
    }
    history.complete(id, as: completion, at: time, partialResult: partialResult)
    places.append(offset)
  }
}

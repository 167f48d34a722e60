import Determinism

/// Reads operations as lines of JSON, in either of the two shapes in which Porcupine has them.
///
/// * Events in order: `{"kind": "call", "id": 0, "client": 0, "op": "add", "value": 1}` and later
///   `{"kind": "return", "id": 0, "client": 0, "value": null}`.
/// * Intervals: `{"client": 0, "op": "put", "value": 1, "call": 0, "output": null, "ret": 10}`.
///   They are closed: operations that touch at one instant are concurrent.
///
/// Arguments and results may also be called `values`. A `return` without a result returns `nil`.
struct PorcupineEventsReader {
  private var reader: JSONReader

  private init(_ bytes: [UInt8]) {
    reader = JSONReader(bytes)
  }

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = PorcupineEventsReader(bytes)
    var lines: [JSONValue] = []
    while let line = try file.reader.next() {
      lines.append(line)
    }
    return lines.first?["kind"] == nil ? try file.intervals(lines) : try file.events(lines)
  }

  // MARK: Events in order

  private func events(_ lines: [JSONValue]) throws(HistoryError) -> HistoryFile {
    var history = History()
    var places: ContiguousArray<Int> = []
    /// The operation of each identifier, and whether it is still open; looked up, never iterated.
    var calls: [Int64: (operation: OperationID, isOpen: Bool)] = [:]
    for line in lines {
      let id = try reader.source.integer("id", of: line)
      let kind = try reader.source.text("kind", of: line)
      places.append(line.offset)
      switch kind {
      case "call":
        guard calls[id] == nil else {
          throw reader.source.error(
            at: line.offset, message: "operation \(id) is called twice",
            fix: "give each call its own id")
        }
        calls[id] = (history.invoke(try invocation(line)), true)
      case "return":
        guard let call = calls[id], call.isOpen else {
          throw reader.source.error(
            at: line.offset, message: "operation \(id) returns without being open",
            fix: "add its call, or remove this line")
        }
        calls[id] = (call.operation, false)
        let invocation = history.operations[call.operation.position].invocation
        history.complete(call.operation, as: .ok(try result(line, of: invocation)))
      default:
        throw reader.source.error(
          at: line["kind"]?.offset ?? line.offset, message: "unknown kind \"\(kind)\"",
          fix: "use \"call\" or \"return\"")
      }
    }
    var file = HistoryFile(history, format: .jsonl)
    file.places = EventPlaces(source: reader.source, offsets: places, notation: nil)
    return file
  }

  // MARK: Intervals

  private func intervals(_ lines: [JSONValue]) throws(HistoryError) -> HistoryFile {
    var intervals = IntervalHistory(of: reader.source)
    for line in lines {
      let call = try reader.source.integer("call", of: line)
      let end = try reader.source.integer("ret", of: line)
      let output = try line["output"]?.value(in: reader.source) ?? .none
      try intervals.add(
        try invocation(line), completion: .ok(output), from: call, to: end, at: line.offset,
        callNames: ("\"call\"", "\"ret\""))
    }
    return intervals.file(.jsonl, ties: .concurrent)
  }

  // MARK: Fields

  private func invocation(_ line: JSONValue) throws(HistoryError) -> Invocation {
    Invocation(
      process: ProcessID(try reader.source.integer("client", of: line)),
      function: try reader.source.text("op", of: line),
      key: try line["key"]?.value(in: reader.source) ?? .none, input: try argument(line))
  }

  /// What a return brings; whatever it repeats of its call has to be the same.
  private func result(_ line: JSONValue, of call: Invocation) throws(HistoryError) -> Value {
    let source = reader.source
    if let function = line["op"]?.text, function != call.function {
      throw source.error(
        at: line.offset,
        message: "this operation was called as \(call.function) but returns as \(function)",
        fix: "give both the same \"op\"")
    }
    try call.require(key: try line["key"]?.value(in: source), at: line.offset, of: source)
    let result = try argument(line)
    try call.requireSameSteps(in: result, at: line.offset, of: source)
    return result
  }

  private func argument(_ line: JSONValue) throws(HistoryError) -> Value {
    try (line["values"] ?? line["value"])?.value(in: reader.source) ?? .none
  }
}

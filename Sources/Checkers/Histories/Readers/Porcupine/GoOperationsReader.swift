/// Reads `porcupine.Operation` as `encoding/json` of Go writes it, in arrays or line by line.
///
/// ```text
/// {"ClientId":0,"Input":{"Op":"put","Key":"x","Value":"a"},"Call":1,"Output":null,"Return":5}
/// ```
///
/// Inputs and outputs are structs defined by the test's author. The fields that name function, key and
/// arguments are found by their usual names; a function that is a number keeps it for a name. Intervals
/// are closed. What returns at the last instant that there is never returned.
struct GoOperationsReader {
  private static let functionNames = [
    "op", "operation", "f", "func", "function", "method", "type", "kind", "action", "cmd",
    "command",
  ]
  private static let keyNames = ["key", "k"]
  private static let valueNames = ["value", "val", "v", "arg", "result", "output", "data"]
  private static let successNames = ["ok", "success", "succeeded", "swapped"]
  private static let swapNames = [["from", "to"], ["old", "new"], ["expected", "new"]]

  private let source: SourceText

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var reader = JSONReader(bytes)
    let file = GoOperationsReader(source: reader.source)
    var intervals = IntervalHistory(of: reader.source)
    var hasNumberedFunctions = false
    while let line = try reader.nextElement() {
      let invocation = try file.invocation(line)
      hasNumberedFunctions = hasNumberedFunctions || Int64(invocation.function) != nil
      let end = try reader.source.integer("Return", of: line)
      let output = try line["Output"]?.value(in: reader.source) ?? .none
      try invocation.require(
        key: Self.field(Self.keyNames, of: output).flatMap { $0 == .text("") ? nil : $0 },
        at: line.offset, of: reader.source)
      // Whether a swap took place is all that counts of its output.
      let swapped = invocation.function == "cas" ? Self.field(Self.successNames, of: output) : nil
      try intervals.add(
        invocation, completion: end == .max ? .info : .ok(swapped ?? Self.value(of: output)),
        from: try reader.source.integer("Call", of: line), to: end, at: line.offset,
        callNames: ("\"Call\"", "\"Return\""))
    }
    var history = intervals.file(.go, ties: .concurrent)
    if hasNumberedFunctions {
      history.notices.append(
        "functions are numbers here; --rename 0=get,1=put,2=append gives them names")
    }
    return history
  }

  private func invocation(_ line: JSONValue) throws(HistoryError) -> Invocation {
    let field = try source.field("Input", of: line)
    let process = ProcessID(try source.integer("ClientId", of: line))
    let input = try field.value(in: source)
    if case .text(let function) = input { return Invocation(process: process, function: function) }
    guard let name = Self.field(Self.functionNames, of: input) else {
      throw source.error(
        at: field.offset, message: "no field of this input names a function",
        fix: "export a field such as Op of the Go struct: fields in lower case are not written")
    }
    let function = if case .text(let word) = name { word.lowercased() } else { name.description }
    let isRead = ["get", "read"].contains(function)
    return Invocation(
      process: process, function: function, key: Self.field(Self.keyNames, of: input) ?? .none,
      input: isRead ? .none : Self.arguments(of: input))
  }

  /// The first field with one of some names, whatever its letters' case.
  private static func field(_ names: [String], of object: Value) -> Value? {
    for name in names {
      for pair in object.elements ?? [] {
        guard let pair = pair.elements, pair.count == 2, case .keyword(let found) = pair[0] else {
          return nil
        }
        if found.lowercased() == name { return pair[1] }
      }
    }
    return nil
  }

  private static func arguments(of input: Value) -> Value {
    for names in swapNames {
      let values = names.compactMap { field([$0], of: input) }
      if values.count == names.count { return .list(values) }
    }
    return field(valueNames, of: input) ?? .none
  }

  /// The value that an output consists of, if it is a struct with one; else the output itself.
  private static func value(of output: Value) -> Value {
    if output == .list([]) { return .none }
    return field(valueNames, of: output) ?? output
  }
}

/// Reads the calls and returns of Violin and LiMo.
///
/// ```text
/// # @object atomic-stack
/// [1] call push(7)
/// [2] call pop
/// [1] return
/// [2] return 7
/// ```
///
/// The number in brackets belongs to a thread or to one operation. `empty` is returned where there was
/// nothing.
struct ViolinReader {
  private static let putting = ["add", "put", "push", "enqueue", "enq"]
  private static let taking = ["rem", "remove", "get", "pop", "dequeue", "deq"]

  private var source: SourceText
  private var builder = HistoryBuilder()
  private var isStack = false

  static func read(_ bytes: [UInt8]) throws(HistoryError) -> HistoryFile {
    var file = ViolinReader(source: SourceText(bytes))
    var model: String?
    var isDeclared = false
    while true {
      file.source.skipSpace()
      guard let byte = file.source.next else { break }
      if byte == UInt8(ascii: "#") || file.source.beginsComment {
        let start = file.source.offset
        file.source.skipLine()
        let header = file.source.text(start..<file.source.offset)
        // Other comments may speak of any object.
        guard !isDeclared else { continue }
        isDeclared = header.contains("@object")
        if isDeclared { model = nil }
        if header.contains("stack") { model = "stack" }
        if header.contains("queue") { model = "queue" }
        file.isStack = model == "stack"
      } else {
        try file.addLine()
      }
    }
    return HistoryFile(file.builder, of: file.source, format: .violin, suggestedModel: model)
  }

  private mutating func addLine() throws(HistoryError) {
    let start = source.offset
    guard source.skip(UInt8(ascii: "[")), let number = source.takeInteger(),
      source.skip(UInt8(ascii: "]"))
    else { throw complaint(at: start) }
    let process = ProcessID(number)
    skipBlanks()
    let kind = source.take { $0.isLetter }
    skipBlanks()
    switch kind {
    case "call":
      let method = source.take { $0.belongsToVariable }
      guard !method.isEmpty else { throw complaint(at: start) }
      skipBlanks()
      let isBracketed = source.skip(UInt8(ascii: "("))
      let argument = values()
      if isBracketed, !source.skip(UInt8(ascii: ")")) { throw complaint(at: start) }
      try builder.invoke(
        Invocation(process: process, function: function(method), input: argument), at: start,
        of: source)
    case "return":
      let function = builder.openInvocation(of: process)?.function ?? "an operation"
      try builder.complete(process, function: function, as: .ok(values()), at: start, of: source)
    default: throw complaint(at: start)
    }
    skipBlanks()
    if source.beginsComment { source.skipLine() }
    guard source.next == nil || source.next == UInt8(ascii: "\n") else {
      throw complaint(at: start)
    }
  }

  private func complaint(at place: Int) -> HistoryError {
    source.error(
      at: place, message: "this line is neither a call nor a return",
      fix: "write [1] call push(7), [1] return or [1] return 7")
  }

  private mutating func skipBlanks() {
    _ = source.pass { $0.isSpace && $0 != UInt8(ascii: "\n") }
  }

  /// The arguments or results, with commas between them; several are a list.
  private mutating func values() -> Value {
    var values = [value()]
    while source.skip(UInt8(ascii: ",")) { values.append(value()) }
    return values.count == 1 ? values[0] : .list(values)
  }

  /// A number, or any other word or quoted text; `empty` and nothing at all are no value.
  private mutating func value() -> Value {
    skipBlanks()
    defer { skipBlanks() }
    if source.beginsComment { return .none }
    var isQuoted = false
    let word = source.take { byte in
      if byte == UInt8(ascii: "\"") { isQuoted.toggle() }
      return isQuoted ? byte != UInt8(ascii: "\n") : !byte.isSpace && !",()".utf8.contains(byte)
    }
    if word.isEmpty || word.lowercased() == "empty" { return .none }
    return NumberText.integer(word) ?? .text(word)
  }

  /// The name by which models of stacks and queues know a method.
  private func function(_ method: String) -> String {
    if Self.putting.contains(method) { return isStack ? "push" : "enqueue" }
    if Self.taking.contains(method) { return isStack ? "pop" : "dequeue" }
    return method
  }
}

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
    while true {
      file.source.skipSpace()
      guard let byte = file.source.next else { break }
      if byte == UInt8(ascii: "#") {
        let start = file.source.offset
        file.source.skipLine()
        let header = file.source.text(start..<file.source.offset)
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
      let argument = value()
      if isBracketed, !source.skip(UInt8(ascii: ")")) { throw complaint(at: start) }
      try builder.invoke(
        Invocation(process: process, function: function(method), input: argument), at: start,
        of: source)
    case "return":
      let function = builder.openInvocation(of: process)?.function ?? "an operation"
      try builder.complete(process, function: function, as: .ok(value()), at: start, of: source)
    default: throw complaint(at: start)
    }
    skipBlanks()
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

  /// A number or name; `empty` and nothing at all are no value.
  private mutating func value() -> Value {
    let word = source.take { $0.belongsToVariable || $0 == UInt8(ascii: "-") }
    if word.isEmpty || word.lowercased() == "empty" { return .none }
    return Int64(word).map(Value.integer) ?? .text(word)
  }

  /// The name by which models of stacks and queues know a method.
  private func function(_ method: String) -> String {
    if Self.putting.contains(method) { return isStack ? "push" : "enqueue" }
    if Self.taking.contains(method) { return isStack ? "pop" : "dequeue" }
    return method
  }
}

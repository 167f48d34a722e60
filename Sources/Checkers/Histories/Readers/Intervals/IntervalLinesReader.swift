/// Reads operations of PolyLin and fptlin: one a line, with the times of its call and return.
///
/// ```text
/// # stack                # queue
/// push 5 1 3             0 1 5 ENQ 10
/// pop 5 2 4              1 2 6 DEQ 10
/// ```
///
/// PolyLin has method, value, call and return, with what a set answered behind the value. fptlin has
/// process, call, return, method and values; earlier versions had the times last. A value of -1 says
/// that there was none. An operation that returns when another is called comes before it.
struct IntervalLinesReader {
  /// The objects by the name in the first line, with the model that they follow.
  private static let models = [
    ("stack", "stack"), ("queue", "queue"), ("pqueue", "priority-queue"),
    ("priorityqueue", "priority-queue"), ("set", "set"), ("rmw", "cas-register?initial=0"),
    ("semaphore", "semaphore?initial=0&ceiling=none"), ("deque", "deque"),
  ]

  private struct Word {
    var text: String
    var place: Int
    var number: Int64? { Int64(text) }
  }

  private var source: SourceText
  private var intervals: IntervalHistory

  static func read(_ bytes: [UInt8], format: HistoryFormat) throws(HistoryError) -> HistoryFile {
    let source = SourceText(bytes)
    var file = IntervalLinesReader(source: source, intervals: IntervalHistory(of: source))
    var model: String?
    while let words = file.nextLine() {
      guard ["#", "//", ";"].contains(where: words[0].text.hasPrefix) else {
        try file.add(words)
        continue
      }
      // The header is a comment of one word; longer ones count only if there is none.
      let comment = words.map { $0.text.drop { $0 == "#" }.lowercased() }.filter { !$0.isEmpty }
      if model == nil || comment.count == 1,
        let known = models.first(where: { $0.0 == comment.first })
      {
        model = known.1
      }
    }
    return file.intervals.file(format, ties: .sequential, suggestedModel: model)
  }

  /// The words of the next line that has any.
  private mutating func nextLine() -> [Word]? {
    source.skipSpace()
    var words: [Word] = []
    while let byte = source.next, byte != UInt8(ascii: "\n") {
      let place = source.offset
      let text = source.take { !$0.isSpace }
      if !text.isEmpty { words.append(Word(text: text, place: place)) }
      _ = source.pass { $0.isSpace && $0 != UInt8(ascii: "\n") }
    }
    return words.isEmpty ? nil : words
  }

  private mutating func add(_ words: [Word]) throws(HistoryError) {
    var rest = words[...]
    // Without processes every operation is a client's own.
    var process = Int64(intervals.count)
    if let number = rest.first?.number {
      process = number
      rest.removeFirst()
    }
    let times: (call: Int64, end: Int64)
    if let call = rest.first?.number, let end = rest.dropFirst().first?.number {
      times = (call, end)
      rest = rest.dropFirst(2)
    } else if rest.count > 3, let call = rest[rest.endIndex - 2].number,
      let end = rest[rest.endIndex - 1].number
    {
      times = (call, end)
      rest = rest.dropLast(2)
    } else {
      throw source.error(
        at: words[0].place, message: "this line is no operation with two times",
        fix: "write push 5 1 3, or 0 1 3 PUSH 5")
    }
    guard let method = rest.popFirst(), rest.count <= 2 else {
      throw source.error(
        at: words[0].place, message: "this line names no method with a value or two",
        fix: "write push 5 1 3, or 0 1 3 PUSH 5")
    }
    let values = try rest.map { word throws(HistoryError) -> Value in
      guard let number = NumberText.integer(word.text) else {
        throw source.error(at: word.place, message: "a value is a whole number", fix: "write 5")
      }
      return number == .integer(-1) ? .none : number
    }
    let (function, input, output) = Self.call(method.text.lowercased(), values: values)
    try intervals.add(
      Invocation(process: ProcessID(process), function: function, input: input),
      completion: .ok(output),
      from: times.call, to: times.end, at: words[0].place)
  }

  /// The operation that a method with its values stands for.
  private static func call(
    _ method: String, values: [Value]
  ) -> (function: String, input: Value, output: Value) {
    let value = values.first ?? .none
    switch (method, values.count) {
    case ("pop", _), ("deq", _), ("poll", _), ("peek", _), ("pop_front", _), ("pop_back", _),
      ("peek_front", _), ("peek_back", _):
      return (method, .none, value)
    // What a set or semaphore answered: 1 for yes.
    case ("insert", 2), ("remove", 2), ("contains", 2):
      return (method, value, .boolean(values[1] == .integer(1)))
    // In fptlin either method answers 0 only when the count is 0.
    case ("incr", _) where value == .integer(0): return ("acquire", .none, .boolean(false))
    case ("incr", _): return ("release", .none, .none)
    case ("decr", _): return ("acquire", .none, .boolean(value == .integer(1)))
    case ("read_modify_write", 2): return ("cas", .list(values), .boolean(true))
    default: return (method, values.count > 1 ? .list(values) : value, .none)
    }
  }
}

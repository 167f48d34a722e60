import Terminal

/// A command line that cannot be obeyed; the process ends with `ExitCode.usage`.
struct UsageError: Error, Equatable {
  /// A list of choices that is longer than this gets lines of its own.
  private static let listWidth: Int = 78

  let message: String

  /// What to do about it, such as `did you mean "fuzz"?`.
  let hint: String?

  /// The verb whose help explains the rest, if one was recognised.
  let verb: String?

  /// The word that stands in place of a verb, if that is what went wrong.
  let unknownWord: String?

  init(_ message: String, hint: String? = nil, verb: String? = nil, unknownWord: String? = nil) {
    self.unknownWord = unknownWord
    self.message = message
    self.hint = hint
    self.verb = verb
  }

  /// The error as text for stderr, ending in a line break; lines of `advice` replace the hint.
  func render(advice: [String] = []) -> String {
    guard advice.isEmpty else { return "\(Program.name): \(message)\n" + advice.indentedLines }
    var remedy = hint.map { "; \($0)" } ?? ""
    if let hint, hint.hasPrefix("one of "), hint.count > Self.listWidth {
      remedy = TextLayout.wrap(hint, width: Self.listWidth).map { "\n  \($0)" }.joined()
    }
    return
      "\(Program.name): \(message)\(remedy)\nSee: \(Program.name) \(verb.map { "help \($0)" } ?? "--help")\n"
  }
}

/// The lines of a program's log that a finding quotes.
package struct LogQuote: Codable, Hashable, Sendable {
  /// What the finding calls the output: `log` or `stderr`.
  package let stream: String
  /// The quoted lines; empty if the program has written none.
  package var lines: [String]
  /// Whether the lines are the end of the log, and not errors picked from all of it.
  package let isEnd: Bool
  /// Whether the log ends with a stack trace that the quote leaves out.
  package let omitsStackTrace: Bool

  package init(
    of stream: String, lines: [String], isEnd: Bool = true, omitsStackTrace: Bool = false
  ) {
    self.stream = stream
    self.lines = lines
    self.isEnd = isEnd
    self.omitsStackTrace = omitsStackTrace
  }

  /// The words that introduce the lines, such as `its log ends with`.
  package var introduction: String { introduction(after: "its") }

  /// The words that follow the lines; nil if there are none.
  package var conclusion: String? { omitsStackTrace ? "and a stack trace" : nil }

  /// The quote as a clause of a sentence.
  package var text: String { text(after: "its") }

  /// The same with another possessive, such as `n1's`, for a sentence whose subject is another node.
  package func text(after possessive: String) -> String {
    let quoted: String? = lines.isEmpty ? nil : "[\(lines.joined(separator: " | "))]"
    return [introduction(after: possessive), quoted, conclusion].compactMap(\.self)
      .joined(separator: " ")
  }

  private func introduction(after possessive: String) -> String {
    "\(possessive) \(stream) \(lines.isEmpty ? "is empty" : isEnd ? "ends with" : "has")"
  }
}

import Text

/// Tells from its message whether a test has failed with an error, or by an assertion about an answer.
package enum FailureKind: Sendable {
  /// An exception other than a failed assertion, or a message about a failure of the transport.
  case error
  case assertion

  /// Parts of the names of the exceptions by which test frameworks report a failed assertion.
  private static let assertionTypes: [String] = [
    "Assert", "Expect", "Comparison", "MultipleFailures",
  ]
  /// How the names of other exceptions end.
  private static let errorEndings: [String] = ["Error", "Exception", "Timeout", "Exit", "Group"]
  /// What the errors of Go, Rust and Node say, which have no type in a runner's output.
  private static let transportWords: [String] = [
    "connection refused", "connection reset", "connection closed", "closed connection",
    "broken pipe",
    "bad connection", "conn closed", "connection terminated", "socket hang up", "unexpected eof",
    ": eof",
    "i/o timeout", "timed out", "deadline exceeded", "econnrefused", "econnreset", "etimedout",
    "fetch failed", "unexpected error", "terminating connection", "the database system is",
    "panic:",
    "on an `err` value", "timeout of ", "failed: timeout", "connection is closed",
    "socket closed unexpectedly", "epipe", "invalid connection",
  ]

  /// Classifies a runner's message, which begins with the type of the exception if the language has those.
  package init(of message: String) {
    let head: String = String(
      message.prefix { !$0.isWhitespace }.reversed().drop { $0 == ":" }.reversed())
    let name: Substring = head.split { ".:\\".contains($0) }.last ?? ""
    if head == "assert"
      || Self.assertionTypes.contains(where: String(name).has) && name != "Expected"
    {
      self = .assertion
      return
    }
    // A qualified name, such as `psycopg2.errors.AdminShutdown`, need not end like an error's.
    let isQualified: Bool =
      name.count < head.count && name.first?.isUppercase == true
      && head.allSatisfy { $0.isLetter || $0.isNumber || "._:\\".contains($0) }
    // Node's assertion libraries throw a plain `Error`.
    let isException: Bool =
      isQualified || name != "Error" && Self.errorEndings.contains(where: name.hasSuffix)
    self =
      isException || Self.transportWords.contains(where: message.lowercased().has)
      ? .error : .assertion
  }
}

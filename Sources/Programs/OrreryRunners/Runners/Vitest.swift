import Text

/// Reads the output of Vitest, which lists the failures under the rule `Failed Tests` after all tests have run.
struct Vitest: Runner {
  /// Whether the list of failures has begun.
  private var hasList: Bool = false

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasPrefix("RUN  v") {
      transcript.beginRun(hasBanner: true)
    } else if text.hasPrefix("⎯"), text.has(" Failed Suites ") || text.has(" Failed Tests ") {
      // Failed suites come before failed tests, and both are real.
      if !hasList {
        transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      }
      transcript.enterRun()
      hasList = true
    } else if let name = Self.failedTest(in: text) {
      transcript.emit(.failed(TestID(name: name.trimmed), .unknown))
    } else if text.hasPrefix("Tests  "), text.hasSuffix(")") {
      transcript.emit(.totals(line.countByOutcome))
      transcript.endRun()
      hasList = false
    }
  }

  static func failedTest(in text: String) -> String? {
    text.following("FAIL ").flatMap { $0.has(" > ") ? $0 : nil }
  }
}

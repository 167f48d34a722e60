import Text

/// Reads the output of the console launchers of JUnit 4 and 5, which list the failures after all tests have run.
struct JUnitConsole: Runner {
  /// What a Java stack trace has if a fixture failed.
  static let fixtureSigns: FixtureSigns = FixtureSigns(
    setup: [".setUp(", "RunBefores.invokeMethod", ".invokeBeforeEach", ".invokeBeforeAll"],
    teardown: [".tearDown(", "RunAfters.invokeMethod", ".invokeAfterEach", ".invokeAfterAll"])

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasPrefix("JUnit version ") {
      transcript.beginRun(hasBanner: true)
    } else if Self.beginsFailures(line) {
      transcript.enterRun()
      transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
    } else if let name = Self.failedTest(in: text) {
      transcript.emit(.failed(TestID(name: name), .unknown))
    } else if ["No tests were found!!!", "No tests executed!"].contains(where: text.hasSuffix) {
      transcript.emit(.foundNoTests)
    } else if text.hasPrefix("OK ("), text.has(" test") {
      transcript.emit(.totals(TestCount(ran: line.sum(after: ["OK"]))))
      transcript.endRun()
    } else if transcript.isInRun, let totals = Maven.totals(in: line) {
      transcript.emit(.totals(totals))
      transcript.endRun()
    } else if text.hasPrefix("["), line.words.count == 3, line.counts(["tests"]) {
      // JUnit 5 has a line for each outcome, of which `[ 1 tests failed ]` is the last.
      transcript.enterRun()
      transcript.emit(.totals(OutputLine("\(line.words[0]) \(line.words[2])").countByOutcome))
      if line.words[2] == "failed" { transcript.endRun() }
    }
  }

  /// Whether a line is `There were 2 failures:` of JUnit 4, or `Failures (2):` of JUnit 5.
  private static func beginsFailures(_ line: OutputLine) -> Bool {
    line.text.hasPrefix("There w") && line.sum(before: ["failure", "failures"]) > 0
      || line.text.hasPrefix("Failures (") && line.text.hasSuffix("):")
  }

  static func failedTest(in text: String) -> String? {
    if let rest = text.following("MethodSource [className = '") {
      return [rest.before("'"), rest.after("methodName = '")?.before("'")].compactMap(\.self)
        .joined(separator: ".")
    }
    guard text.first?.isNumber == true, text.hasSuffix(")"),
      let name = String(text.drop(while: \.isNumber)).following(") "), !name.has(" ")
    else { return nil }
    return name
  }
}

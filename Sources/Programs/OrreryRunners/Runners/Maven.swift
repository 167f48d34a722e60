import Text

/// Reads the output of Maven's Surefire plugin, which sums up each class and then reports that class's failures.
struct Maven: Runner {
  /// The class that was summed up last; nil before the first of a run.
  private var lastClass: String?
  /// How many of the failures that classes have counted are still to be reported.
  private var owedFailures: Int = 0

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasSuffix("T E S T S") {
      transcript.beginRun(hasBanner: true)
      self = Maven()
    } else if text.has("Tests run: "), text.has("Time elapsed") {
      transcript.enterRun()
      if lastClass == nil {
        transcript.withdraw(since: transcript.lineAfterPreviousRun) { $0.event.isFailure }
      }
      lastClass = text.after(" in ") ?? ""
      owedFailures += line.sum(after: ["Failures", "Errors"])
    } else if let totals = Self.totals(in: line) {
      transcript.emit(.totals(totals))
      if transcript.isInRun { transcript.endRun() }
      self = Maven()
    } else if ["] No tests to run.", "] Tests are skipped."].contains(where: text.hasSuffix) {
      transcript.emit(.foundNoTests)
    } else if let name = Self.failedTest(in: text)?.trimmed {
      guard owedFailures > 0 || lastClass.map(name.has) ?? true else { return }
      owedFailures = max(0, owedFailures - 1)
      transcript.emit(.failed(TestID(name: name), .sincePreviousResult))
    }
  }

  /// The count in a line such as `Tests run: 3, Failures: 1, Skipped: 1`, which TestNG and JUnit 4 print too.
  static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.has("ests run: "), line.text.has("Failures: "), !line.text.has("Time elapsed")
    else { return nil }
    return TestCount(
      total: line.sum(after: ["run"]), skipped: line.sum(after: ["Skipped", "Skips"]))
  }

  static func failedTest(in text: String) -> String? {
    guard text.has("<<< "), !text.has("Tests run:"), !text.has("SKIPPED") else { return nil }
    let name: String? = text.before(" -- Time elapsed") ?? text.before(" Time elapsed")
    return name.map { $0.following("[ERROR] ") ?? $0 }
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.hasPrefix("[INFO] Running ") ? [.boundary] : []
  }
}

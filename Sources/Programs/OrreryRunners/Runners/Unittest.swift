import Text

/// Reads the output of Python's `unittest`, which has no banner: progress, a report for each failure, and the totals.
struct Unittest: Runner {
  /// The exit code of `unittest` since Python 3.12 if it has found no test.
  private static let emptyExitCode: Int32 = 5
  /// The words by which `unittest -v` reports an outcome, each with the progress sign for the same outcome.
  private static let outcomes: [(word: String, sign: Character)] = [
    ("ok", "."), ("FAIL", "F"), ("ERROR", "E"),
  ]

  /// What a report has in its title or its traceback if a fixture failed.
  static let fixtureSigns: FixtureSigns = FixtureSigns(
    setup: ["ERROR: setUp", ", in setUp", ", in asyncSetUp"],
    teardown: ["ERROR: tearDown", ", in tearDown", ", in asyncTearDown"])

  private var previous: String = ""
  /// The number in `Ran 3 tests`, until the verdict follows it.
  private var total: Int?
  /// The passes that the output shows; skipped classes and subtests count as skips but not in the total.
  private var passes: Int = 0
  /// The lines that look like the title of a report, and lack the rule above it.
  private var titlesWithoutRule: [Int] = []
  private var hasTitleWithRule: Bool = false

  static func isStarted(by command: [String]) -> Bool {
    zip(command, command.dropFirst()).contains { $0 == "-m" && $1 == "unittest" }
  }

  static func namingEveryTest(in command: [String]) -> [String] { command + ["-v"] }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    defer { previous = text }
    if let name = Self.failedTest(in: text) {
      if previous.hasPrefix("=====") {
        transcript.enterRun()
        hasTitleWithRule = true
      } else {
        titlesWithoutRule.append(line.number)
      }
      let timing: FailureTiming =
        text.hasPrefix("U") ? .unknown : .bySign(text.hasPrefix("E") ? "E" : "F")
      transcript.emit(.failed(TestID(name: name), timing))
    } else if text.hasSuffix(" ... ok"), !text.hasPrefix("test "), let name = text.before(" ... ok")
    {
      passes += 1
      if name.hasSuffix(")") { transcript.emit(.passed(TestID(name: name))) }
    } else if let quoted = text.after(" ... skipped ") {
      transcript.emit(.skipped(nil, reason: String(quoted.dropFirst().dropLast())))
    } else if text.hasPrefix("-----"), previous.allSatisfy(".sx".contains) {
      passes += previous.count { $0 == "." }
    } else if text.hasPrefix("Ran "), text.has(" test in ") || text.has(" tests in ") {
      total = line.sum(after: ["Ran"])
    } else if let total, ["OK", "FAILED", "NO TESTS RAN"].contains(text.before(" (") ?? text) {
      end(with: text, total: total, in: &transcript)
    }
  }

  /// Ends the run at its verdict, such as `FAILED (failures=1, skipped=2)`.
  private mutating func end(with verdict: String, total: Int, in transcript: inout Transcript) {
    if let first = titlesWithoutRule.first, hasTitleWithRule || verdict.hasPrefix("OK") {
      transcript.withdraw(since: first) { titlesWithoutRule.contains($0.line) }
    }
    let skipped: Int = OutputLine(verdict.replacing("expected failures", with: "skipped"))
      .sum(after: ["skipped"])
    transcript.emit(
      .totals(TestCount(ran: max(total - skipped, min(total, passes)), skipped: skipped)))
    transcript.emit(.exitsWithoutTests(code: Self.emptyExitCode))
    transcript.endRun()
    self = Unittest()
  }

  static func failedTest(in text: String) -> String? {
    guard
      let rest = ["FAIL: ", "ERROR: ", "UNEXPECTED SUCCESS: "].lazy.compactMap(text.following)
        .first,
      let name = rest.before(")"), name.split(separator: " ").count == 2,
      name.after(" (")?.has(".") == true, name.after(" (")?.has(":") == false
    else { return nil }
    return name + ")"
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    if line.text.hasPrefix("Ran ") { return [.reportsEnd] }
    // If a test prints, its outcome gets a line of its own.
    let word: String = line.text.after(" ... ") ?? line.text
    return outcomes.filter { $0.word == word }.map { .result(sign: $0.sign) }
  }

  /// The index of the last Python traceback in a report; of chained exceptions, that one ended the test.
  static func lastTraceback(in report: [String]) -> Int? {
    report.lastIndex { $0.hasPrefix("Traceback (") }
  }
}

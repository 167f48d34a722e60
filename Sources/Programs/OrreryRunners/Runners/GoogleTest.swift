import Text

/// Reads the output of a GoogleTest program, which announces each test, and lists the failures again after its totals.
struct GoogleTest: Runner {
  /// The line at which the current program began; zero before the first banner.
  private var scope: Int = 0
  /// The test that has been announced and has no result yet; any other result now was printed by that test.
  private var running: String?
  /// Whether `--gtest_repeat` has said that the next banner is of the same program.
  private var isRepeating: Bool = false

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if text.hasPrefix("Repeating all tests (iteration ") { isRepeating = !text.has(" 1)") }
    guard text.hasPrefix("[") else { return }
    if text.hasPrefix("[==========] Running ") {
      transcript.beginRun(hasBanner: true)
      (scope, running, isRepeating) = (isRepeating ? scope : line.number, nil, false)
    } else if let name = text.following("[ RUN      ] ") {
      running = name
      transcript.emit(.began(TestID(name: name, scope: scope)))
    } else if let totals = Self.totals(in: line) {
      running = nil
      transcript.emit(.totals(totals))
      if transcript.isInRun { transcript.endRun() }
    } else if let name = Self.failedTest(in: text), name == running ?? name {
      running = nil
      transcript.emit(.failed(TestID(name: name, scope: scope), .sincePreviousResult))
    } else if let rest = text.following("[       OK ] ") {
      running = nil
      transcript.emit(.passed(TestID(name: rest.before(" (") ?? rest, scope: scope)))
    } else if text.hasPrefix("[  SKIPPED ] ") {
      running = nil
    }
  }

  private static func totals(in line: OutputLine) -> TestCount? {
    guard ["[  PASSED  ] ", "[  FAILED  ] ", "[  SKIPPED ] "].contains(where: line.text.hasPrefix),
      line.words.count > 2, ["test", "tests"].contains(line.words[2])
    else { return nil }
    return TestCount(
      ran: line.sum(after: ["PASSED", "FAILED"]), skipped: line.sum(after: ["SKIPPED"]))
  }

  static func failedTest(in text: String) -> String? {
    let name: Substring? = text.following("[  FAILED  ] ")?.prefix { $0 != " " && $0 != "," }
    return name?.contains(".") == true ? name.map(String.init) : nil
  }

  static func isHeading(_ line: String) -> Bool { line.hasPrefix("[ RUN ") }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    isHeading(line.text) ? [.boundary] : []
  }
}

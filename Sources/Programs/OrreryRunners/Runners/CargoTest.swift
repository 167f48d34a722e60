import Determinism
import Text

/// Reads the output of `cargo test` and of Rust's test programs.
///
/// A program prints `running 3 tests` and a line for each test. After `failures:` come the output of the failed
/// tests, then `failures:` again with their names, and the totals.
struct CargoTest: Runner {
  /// The line at which the current test program began; zero outside a recognised one.
  private var scope: Int = 0
  /// The number of tests that the current program has announced.
  private var announced: Int?
  /// The test program that Cargo has named last.
  private var program: String?
  /// Whether the lines are the output of tests, which comes after all results.
  private var isInReports: Bool = false
  /// The names after the latest `failures:`.
  private var listed: [(name: String, line: Int)] = []
  private var isInList: Bool = false

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if isInList, line.indentation >= 4 { return listed.append((text, line.number)) }
    isInList = false
    if text == "failures:" || text == "successes:" {
      (isInReports, isInList, listed) = (true, text == "failures:", [])
    } else if let totals = Self.totals(in: line) {
      // Totals that differ from the announcement are those of a program that a test has started.
      guard !isInReports || totals.ran + totals.skipped == announced ?? totals.ran + totals.skipped
      else { return }
      settleFailures(in: &transcript)
      transcript.emit(.totals(totals))
      transcript.endRun()
      self = CargoTest()
    } else if let name = text.following("thread '")?.before("'"), scope > 0 {
      transcript.emit(.reportBegan(TestID(name: name, scope: scope)))
    } else if !isInReports {
      read(progress: line, into: &transcript)
    }
  }

  mutating func finish(_ transcript: inout Transcript) { settleFailures(in: &transcript) }

  private mutating func read(progress line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    if line.words.count == 3, line.words[0] == "running", line.words[2].hasPrefix("test"),
      let count = Int(line.words[1])
    {
      transcript.beginRun(hasBanner: true)
      (scope, announced) = (line.number, count)
      transcript.suiteNames[scope] = program.take()
    } else if let source = text.following("Running ")?.before(" ("),
      let file = text.split(separator: "/").last, let hash = file.lastIndex(of: "-")
    {
      program = "\(source) of \(file[..<hash])"
    } else if let name = Self.failedTest(in: text) {
      transcript.emit(.failed(test(named: name), .sinceStartOfLine))
    } else if let name = text.following("test ")?.before(" ... ") {
      let test: TestID = test(named: name)
      transcript.emit(text.hasSuffix(" ... ok") ? .passed(test) : .began(test))
    }
  }

  /// Identifies a test by its name in a line of progress, to which Rust appends how the test is expected to end.
  private func test(named name: String) -> TestID {
    TestID(name: (name.before(" - should panic") ?? name).trimmed, scope: scope)
  }

  /// Makes the final list decide which tests have failed, since tests may print among the results with `--nocapture`.
  private func settleFailures(in transcript: inout Transcript) {
    guard !listed.isEmpty else { return }
    let start: Int = max(scope, transcript.lineAfterPreviousRun)
    // A documentation test has its mode after the name, as in `src/lib.rs - f (line 3) - compile fail`.
    let isListed = { (test: TestID?, name: String) -> Bool in
      test?.name == name || test?.name.hasPrefix(name + " - ") == true
    }
    transcript.withdraw(since: start) { entry in
      entry.event.isFailure && !listed.contains { isListed(entry.event.test, $0.name) }
    }
    let failed: [TestID?] = transcript.entries(since: start).filter(\.event.isFailure)
      .map(\.event.test)
    for (name, line) in listed where !failed.contains(where: { isListed($0, name) }) {
      transcript.emit(.failed(TestID(name: name, scope: scope), .unknown), at: line)
    }
  }

  private static func totals(in line: OutputLine) -> TestCount? {
    guard line.text.hasPrefix("test result: "), line.text.has(" passed") else { return nil }
    return line.countByOutcome + TestCount(ran: line.sum(before: ["measured"]))
  }

  static func failedTest(in text: String) -> String? {
    text.following("test ")?.before(" ... FAILED")
  }

  /// Whether a line announces a panic, whose message is on the next line.
  static func isHeading(_ line: String) -> Bool { line.hasPrefix("thread '") }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.hasPrefix("Running ")
      ? [.boundary] : line.text.hasPrefix("test ") ? [.hasNoSigns] : []
  }
}

import ProtocolKit
import Text

/// Reads Mocha's own reporters: the tree of the default one, the totals, and then a report for each failure.
///
/// A test's name is the titles of its suites and its own, joined by spaces. The tree has no banner, and tests print
/// into it, so its passes count only if they add up to the totals.
struct Mocha: Runner {
  /// A line of the tree that reports a test.
  private struct Result {
    let line: Int
    let name: String
    let status: TestResult.Status
    /// The number, as in `2) adds`, under which Mocha later prints the failure's report; nil unless the test failed.
    var report: Int?
  }

  /// The report about a failure, whose title takes a line for each suite.
  private struct Report {
    let line: Int
    var lastLine: Int
    var titles: [String]
    var message: String?
    var frames: [String] = []
  }

  /// The signs of a pass; Debian's build lacks its symbol, and prints the third.
  private static let passSigns: [String] = ["✔ ", "✓ ", "undefined "]
  private static let indentationOfLevel: Int = 2
  /// The indentation that the lines of a report's title have beyond their level.
  private static let indentationOfTitles: Int = 5
  /// The number of empty lines that Mocha prints after its last failure report.
  private static let blankLinesAtEnd: Int = 3
  /// How many stack frames of a failure are kept; the first ones are enough to find the test's own source line.
  private static let mostFrames: Int = 5

  private var results: [Result] = []
  /// The titles of the suites around the current line, outermost first.
  private var suites: [String] = []
  /// The lines at which Mocha's indented listing of tests may begin, each with the index of its first result.
  ///
  /// A start is sure if two empty lines precede it.
  private var starts: [(line: Int, index: Int, isSure: Bool)] = []
  private var previousLine: Int = 0
  /// Whether the lines are those of an object that a test has printed.
  private var isInObject: Bool = false
  /// The line number of the first passed test inside a suite whose format only Mocha prints; nil before it.
  ///
  /// It shows that the output is Mocha's even if no totals follow.
  private var firstSureLine: Int?
  /// The totals, and the number of their first line; nil before them.
  private var totals: (count: TestCount, line: Int)?
  private var reports: [Report] = []

  static func isStarted(by command: [String]) -> Bool {
    command.starts(anyOf: ["mocha", "_mocha", "mocha.js"], with: ["node", "nodejs"])
      && !command.hasOption(["-h", "--help", "-V", "--version", "init", "--dry-run"])
      && !command.hasOption(["--list-interfaces", "--list-reporters"])
  }

  static func namingEveryTest(in command: [String]) -> [String] {
    Listener.mocha.added(to: command)
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    defer { previousLine = line.number }
    // No earlier line can belong to the run that a listener announces.
    if line.text.following(Listener.mark + "started") != nil { finish(&transcript) }
    if totals != nil, !read(afterTotals: line, into: &transcript) { finish(&transcript) }
    if line.counts(["passing"]), line.text.hasSuffix(")") {
      if totals != nil { finish(&transcript) }
      totals = (TestCount(ran: line.sum(before: ["passing"])), line.number)
      keepOwnResults()
      if let first = starts.first, first.isSure {
        transcript.claim(first.line...line.number, isComplete: false)
        transcript.coverEarlierLines()
      }
      transcript.endRun()
    } else if totals == nil {
      read(tree: line, into: &transcript)
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    defer { self = Mocha() }
    guard let totals else { return finishWithoutTotals(&transcript) }
    var scopes: [Int?] = reports.map { _ in nil }
    for result in results {
      if let number = result.report, scopes.indices.contains(number - 1) {
        scopes[number - 1] = result.line
      }
    }
    emit(results.filter { $0.status != .failed }, into: &transcript)
    var count: TestCount = totals.count
    for (report, scope) in zip(reports, scopes) {
      let name: String = String(report.titles.joined(separator: " ").dropLast())
      let test: TestID = TestID(name: name, scope: scope ?? report.line)
      transcript.emit(.failed(test, .sincePreviousResult), at: scope ?? report.line)
      let reason: FailureReason? = report.message.map { .init(message: $0, frames: report.frames) }
      transcript.emit(reason.map { .explained(test, $0) } ?? .reportBegan(test), at: report.line)
    }
    // Mocha counts a test twice if it fails after it has passed.
    count.ran -= zip(results, results.dropFirst()).count {
      $0.status == .passed && $0.line == $1.line
    }
    transcript.emit(.totals(count), at: totals.line)
  }

  /// Records the tree of a run that ended in a test.
  private mutating func finishWithoutTotals(_ transcript: inout Transcript) {
    guard let firstSureLine, let start = starts.last(where: { $0.line <= firstSureLine }),
      let last = results.last?.line
    else { return }
    transcript.claim(start.line...last, isComplete: false)
    emit(Array(results[start.index...]), into: &transcript)
    transcript.emit(.unfinished(.unnamed(at: start.line)), at: last)
  }

  private func emit(_ results: [Result], into transcript: inout Transcript) {
    for result in results {
      let test: TestID = TestID(name: result.name, scope: result.line)
      let event: TestEvent =
        switch result.status {
        case .passed: .passed(test)
        case .skipped: .skipped(test, reason: nil)
        default: .failed(test, .sincePreviousResult)
        }
      transcript.emit(event, at: result.line)
    }
  }

  /// Keeps only the results of the latest listing of tests that has as many passes as Mocha's totals, or else none.
  ///
  /// Any other listing may be something that a test has printed.
  private mutating func keepOwnResults() {
    var (passes, end): (Int, Int) = (0, results.count)
    for start in starts.reversed() {
      passes += results[start.index..<end].count { $0.status == .passed }
      end = start.index
      guard passes == totals?.count.ran else { continue }
      return (results, starts) = (Array(results[end...]), [(start.line, 0, start.isSure)])
    }
    (results, starts) = ([], [])
  }

  private mutating func read(tree line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    let blankLines: Int = line.number - previousLine - 1
    guard line.indentation > 0 else {
      return isInObject = ["{", "["].contains(text.last.map(String.init))
    }
    guard !isInObject, line.indentation.isMultiple(of: Self.indentationOfLevel) else { return }
    let isOutermost: Bool = line.indentation == Self.indentationOfLevel
    // Mocha prints two empty lines first, and one after each outermost suite.
    if isOutermost, blankLines > 1 || starts.isEmpty {
      starts.append((line.number, results.count, blankLines > 1))
    }
    if isOutermost, blankLines > 0 { suites = [] }
    let depth: Int = line.indentation / Self.indentationOfLevel - 1
    guard depth <= suites.count, depth > 0 || suites.isEmpty, !starts.isEmpty else { return }
    guard let (title, status, report) = Self.result(in: text) else {
      if !Self.isFrame(text) { suites = suites.prefix(depth) + [text] }
      return
    }
    suites.removeLast(suites.count - depth)
    let name: String = (suites + [title]).joined(separator: " ")
    // A test can fail again after its result, by calling `done` once more.
    let same: Result? = results.last.flatMap {
      status == .failed && $0.name == name && $0.status == .passed ? $0 : nil
    }
    results.append(
      Result(line: same?.line ?? line.number, name: name, status: status, report: report))
    guard starts.last?.isSure == true else { return }
    if status == .failed { transcript.noteFailure(.sincePreviousResult) }
    if status == .passed, depth > 0, blankLines == 0, !text.hasPrefix("✓") {
      firstSureLine = firstSureLine ?? line.number
    }
  }

  /// Reads a line of the totals or of the reports, and returns whether it can be one.
  private mutating func read(afterTotals line: OutputLine, into transcript: inout Transcript)
    -> Bool
  {
    let text: String = line.text
    if reports.isEmpty, line.counts(["pending", "failing"]) {
      let failed: Int = line.sum(before: ["failing"])
      let count: TestCount = TestCount(
        ran: failed, skipped: line.sum(before: ["pending"]), failed: failed)
      totals = totals.map { ($0.count + count, $0.line) }
      transcript.resumeRun(containing: line.number)
      transcript.endRun(coveringLaterLines: failed > 0)
      return true
    }
    let lacksReports: Bool = reports.count < totals?.count.failed ?? 0
    if lacksReports, let title = text.following("\(reports.count + 1)) "),
      line.indentation == Self.indentationOfLevel
    {
      reports.append(Report(line: line.number, lastLine: line.number, titles: [title]))
      transcript.extendRun()
      return true
    }
    guard let last = reports.indices.last else { return false }
    let next: Int = Self.indentationOfTitles + reports[last].titles.count * Self.indentationOfLevel
    guard lacksReports || line.number - previousLine <= Self.blankLinesAtEnd else { return false }
    if line.number == reports[last].lastLine + 1, line.indentation == next {
      reports[last].titles.append(text)
      reports[last].lastLine = line.number
    } else if reports[last].message == nil {
      reports[last].message = text
    } else if Self.isFrame(text), reports[last].frames.count < Self.mostFrames {
      reports[last].frames.append(text)
    }
    return true
  }

  /// The title, the outcome and a failure's number in a line of the tree; nil if it reports no test.
  private static func result(in text: String)
    -> (title: String, status: TestResult.Status, report: Int?)?
  {
    if let title = passSigns.lazy.compactMap(text.following).first {
      return (title.withoutMilliseconds, .passed, nil)
    }
    if let title = text.following("- ") { return (title, .skipped, nil) }
    guard let number = Int(text.prefix(while: \.isNumber)),
      let title = text.following("\(number)) ")
    else { return nil }
    return (title, .failed, number)
  }

  /// Whether a line is a frame of a stack trace.
  private static func isFrame(_ text: String) -> Bool { text.hasPrefix("at ") && text.has(":") }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.indentation > 0 && passSigns.contains(where: line.text.hasPrefix) ? [.boundary] : []
  }
}

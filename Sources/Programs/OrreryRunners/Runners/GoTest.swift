import Determinism
import Text

/// Reads the output of `go test` and of Go's test programs, with or without `-v`.
///
/// What a test logs is indented or follows a file and line. What it prints directly lies between its `=== RUN` and
/// its result, and may even be the whole output of another test program.
struct GoTest: Runner {
  /// The line at which the current test program began; nil between programs.
  private var scope: Int?
  /// The line at which the previous program began, until `go test` has named its package.
  private var unnamedScope: Int?
  /// Whether the current program announces its tests, so that a result without `=== RUN` was printed by a test.
  private var isVerbose: Bool = false
  /// For each announced test, the line of its latest `=== RUN`, and whether a result has followed.
  private var announced: SortedMap<String, (line: Int, hasEnded: Bool)> = SortedMap()
  /// The top-level tests that have begun, and have neither ended nor paused; all but one are printed or crashed.
  private var running: [(test: TestID, line: Int)] = []
  /// The top-level test whose result came last; the results of its subtests follow it.
  private var lastParent: String?
  /// The indentation of the runner's own top-level lines; nil before the first.
  private var margin: Int?
  private var previous: String = ""

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    defer { previous = text }
    let isAtMargin: Bool = line.indentation <= margin ?? line.indentation
    if let name = text.following("=== RUN ")?.trimmed, isAtMargin {
      announce(name, in: line, into: &transcript)
    } else if let name = text.following("=== PAUSE ")?.trimmed {
      running.removeAll { $0.test.name == name }
    } else if let (verdict, name) = Self.result(in: text) {
      guard isOwn(resultOf: name, in: line, isAtMargin: isAtMargin) else { return }
      read(verdict, of: name, in: line, into: &transcript)
    } else if isAtMargin {
      read(ending: text, into: &transcript)
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    guard let count = count(in: transcript), let last = transcript.entries.last else { return }
    transcript.emit(.totals(count), at: last.line)
  }

  private mutating func announce(
    _ name: String, in line: OutputLine, into transcript: inout Transcript
  ) {
    if scope == nil { transcript.beginRun(hasBanner: true) }
    transcript.recogniseRun()
    let test: TestID = enter(name, in: line)
    (isVerbose, margin) = (true, line.indentation)
    announced[name] = (line.number, false)
    if let parent = name.before("/") {
      announced[parent] = announced[parent] ?? (line.number, false)
    } else {
      running.append((test, line.number))
    }
    transcript.emit(.began(test))
  }

  /// Identifies a test of the current program, which begins with this line if there is none.
  private mutating func enter(_ name: String, in line: OutputLine) -> TestID {
    let start: Int = scope ?? line.number
    scope = start
    return TestID(name: name, scope: start)
  }

  /// Whether the runner wrote a line that looks like a result.
  private func isOwn(resultOf name: String, in line: OutputLine, isAtMargin: Bool) -> Bool {
    // A result follows on the same line if a test has printed without a line break.
    if let printed = line.text.before("--- "), !printed.isEmpty, !isAtMargin || printed.has(".go:")
    {
      return false
    }
    if isVerbose, announced[name] == nil { return false }
    guard let parent = name.before("/") else { return isAtMargin }
    return isVerbose || parent == lastParent ?? parent
  }

  private mutating func read(
    _ verdict: String, of name: String, in line: OutputLine, into transcript: inout Transcript
  ) {
    if let index = running.lastIndex(where: { $0.test.name == name }) {
      // No other test runs beside one that has not paused, so it has printed whatever seemed to be about others.
      let (test, start): (TestID, Int) = running[index]
      transcript.withdraw(since: start) { entry in
        entry.event.test.map { $0 != test && !Self.isSubtest($0, of: test) } ?? true
      }
      transcript.resumeRun(containing: start)
      running.removeSubrange(index...)
      (scope, isVerbose) = (test.scope, true)
    }
    transcript.enterRun()
    let test: TestID = enter(name, in: line)
    if isVerbose, let (start, hasEnded) = announced[name] {
      // The runner's verdict comes after any that the test has printed about itself.
      if hasEnded { transcript.withdraw(since: start + 1) { $0.event.test == test } }
      announced[name] = (start, true)
    }
    if !name.has("/") { (lastParent, margin) = (name, line.indentation) }
    switch verdict {
    case "PASS": transcript.emit(.passed(test))
    case "SKIP": transcript.emit(.skipped(test, reason: previous.after("_test.go:")?.after(": ")))
    default: transcript.emit(.failed(test, line.text.hasPrefix("--- ") ? .byDuration : .unknown))
    }
  }

  /// Reads the lines that end a test program: its own verdict, and that of `go test` with the package's name.
  private mutating func read(ending text: String, into transcript: inout Transcript) {
    let emptyNotices: [String] = [
      "testing: warning: no tests to run", "[no tests to run]", "[no test files]",
    ]
    if emptyNotices.contains(where: text.hasSuffix) { transcript.emit(.foundNoTests) }
    if text.hasPrefix("ok  \t") && !text.has("[no tests to run]")
      || text == "PASS" && !previous.hasSuffix("no tests to run")
    {
      transcript.emit(.ranUncountedTests)
    }
    let package: Substring? = (text.following("ok  \t") ?? text.following("FAIL\t"))?
      .prefix { $0 != "\t" && $0 != " " }
    let hasCrashed: Bool = ProgramScript.failedTest(in: text) != nil
    guard package != nil || text == "PASS" || text == "FAIL" || hasCrashed else { return }
    if scope != nil {
      if let count = count(in: transcript) { transcript.emit(.totals(count)) }
      transcript.endRun()
      (unnamedScope, scope, isVerbose, lastParent) = (scope, nil, false, nil)
    }
    guard let package, let ended = unnamedScope.take() else { return }
    transcript.suiteNames[ended] = String(package)
    transcript.extendRun()
  }

  /// Counts the current program's tests that have no subtests, since a parent passes even if all of those are skipped.
  private func count(in transcript: Transcript) -> TestCount? {
    guard let scope else { return nil }
    var results: [(name: String, isSkipped: Bool)] = []
    var parents: SortedMap<String, Bool> = SortedMap()
    for entry in transcript.entries(since: scope) {
      if case .began = entry.event { continue }
      guard let name = entry.event.test?.name else { continue }
      let isSkipped: Bool = if case .skipped = entry.event { true } else { false }
      results.append((name, isSkipped))
      for end in name.indices where name[end] == "/" { parents[String(name[..<end])] = true }
    }
    let leaves: [Bool] = results.filter { parents[$0.name] == nil }.map(\.isSkipped)
    return results.isEmpty ? nil : TestCount(total: leaves.count, skipped: leaves.count { $0 })
  }

  /// The verdict and the test in a line such as `--- FAIL: TestPay (0.01s)`; nil for any other line.
  private static func result(in text: String) -> (verdict: String, name: String)? {
    guard text.has("--- ") else { return nil }
    for verdict in ["FAIL", "PASS", "SKIP"] {
      guard let rest = text.after("--- \(verdict): ") else { continue }
      return (verdict, (rest.before(" (") ?? rest).trimmed)
    }
    return nil
  }

  /// Whether a test was started by another one, directly or not.
  static func isSubtest(_ test: TestID, of parent: TestID) -> Bool {
    test.scope == parent.scope && test.name.hasPrefix(parent.name + "/")
  }

  static func failedTest(in text: String) -> String? {
    result(in: text).flatMap { $0.verdict == "FAIL" ? $0.name : nil }
  }

  static func isHeading(_ line: String) -> Bool { line.hasPrefix("=== RUN") }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    if line.text.hasPrefix("=== RUN") { return [.boundary] }
    // With several packages, `go test` holds the output of each back until it has ended.
    guard line.text.hasPrefix("FAIL\t"), let duration = line.text.split(separator: "\t").last else {
      return []
    }
    return [.heldBack(duration: String(duration))]
  }

  /// The last message that a test has logged in its report, without the file and line.
  static func message(in lines: [String]) -> String? {
    lines.last { $0.has("_test.go:") }?.after(": ")
  }
}

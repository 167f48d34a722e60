import OrreryBase
import ProtocolKit
import Text

/// Reads the `spec` reporter of `node --test`: a line for each test, the totals, and then the failures once more.
///
/// `TAP` reads its other reporter.
struct NodeTest: Runner {
  /// The signs before a test's name; older versions end a suite with the sign that begins it.
  private static let signs: [(sign: String, status: TestResult.Status?)] = [
    ("✔ ", .passed), ("✖ ", .failed), ("﹣ ", .skipped), ("⚠ ", .skipped), ("▶ ", nil),
  ]
  private static let indentationOfMember: Int = 2

  private var tree: ResultTree = ResultTree()
  /// The suites that have begun and not ended, outermost first.
  private var parents: [(name: String, indentation: Int)] = []
  /// The runner's own totals, in which a test with subtests counts too.
  private var totals: TestCount = TestCount()
  private var suiteCount: Int = 0
  /// The number of the `duration_ms` line, which ends the totals; nil before it.
  private var end: Int?
  /// The index of the result at which to start matching the next entry of the `failing tests:` list; nil before it.
  private var nextRepeated: Int?
  private var repetitions: [(test: TestID, line: Int)] = []
  /// Whether a duration had a fraction of a millisecond, which other runners with these signs do not print.
  private var hasOwnDuration: Bool = false

  static func isStarted(by command: [String]) -> Bool {
    guard ["node", "nodejs", "tsx"].contains(command[0].fileName), command.contains("--test"),
      !command.hasOption(["-h", "--help", "-v", "--version"])
    else { return false }
    return !command.hasOption(["--test-reporter"])
      || command.contains { $0.hasSuffix("tap") || $0.hasSuffix("spec") }
  }

  mutating func read(_ line: OutputLine, into transcript: inout Transcript) {
    let text: String = line.text
    guard text.utf8.first ?? 0 > 127 else { return }
    if let rest = text.following("ℹ ") {
      if end != nil, rest.hasPrefix("tests ") { finish(&transcript) }
      if end == nil { read(totals: OutputLine(rest, number: line.number), into: &transcript) }
    } else if text == "✖ failing tests:" {
      // Without totals before it, this is not the output of a run that was cut short.
      (nextRepeated, hasOwnDuration) = (end == nil ? nil : 0, false)
    } else if let sign = Self.signs.first(where: { text.following($0.sign) != nil }) {
      let title: Title = Title(text.following(sign.sign) ?? "")
      // gotestsum gives a package the same signs, with two spaces after them and whole milliseconds.
      if text.hasPrefix(sign.sign + " "), title.duration?.has(".") == false { return }
      if nextRepeated != nil {
        guard line.indentation == 0, title.skipReason == nil else { return }
        if sign.status == .failed, repeats(title.name, at: line) { return transcript.extendRun() }
      }
      if end != nil, title.duration != nil || sign.status == nil { finish(&transcript) }
      if end == nil { read(title, status: sign.status, in: line, into: &transcript) }
    }
  }

  mutating func finish(_ transcript: inout Transcript) {
    defer { self = NodeTest() }
    let printed: Int = tree.results.count
    let isReal: Bool = end != nil || hasOwnDuration
    // The final list has every failure but those of groups, so tests have printed the others.
    let listsFailures: Bool = !repetitions.isEmpty || end != nil && totals.failed == 0
    tree.results.removeAll { result in
      result.status == .failed && !result.hasOwnFailure && (listsFailures || result.isDoubtful)
        && !result.ownsPrecedingResults
    }
    for index in tree.results.indices where tree.results[index].status != .failed {
      // A suite without tests looks like a test that has passed.
      let isEmptySuite: Bool =
        end != nil && totals.ran == 0 && tree.results[index].status == .passed
      if !isReal || isEmptySuite { tree.results[index].status = nil }
    }
    let named: TestCount = tree.emit(into: &transcript)
    for (test, line) in repetitions { transcript.emit(.reportBegan(test), at: line) }
    if let end {
      let namesAll: Bool = printed >= totals.ran + totals.skipped + suiteCount && printed > 0
      transcript.emit(.totals(namesAll ? named : totals), at: end)
    } else if hasOwnDuration, let last = tree.results.last {
      transcript.emit(.unfinished(.unnamed(at: 0)), at: last.line)
    }
  }

  private mutating func read(totals line: OutputLine, into transcript: inout Transcript) {
    if line.text.hasPrefix("tests ") { (totals, suiteCount) = (TestCount(), 0) }
    totals.ran += line.sum(after: ["pass", "fail", "cancelled"])
    totals.failed += line.sum(after: ["fail", "cancelled"])
    totals.skipped += line.sum(after: ["skipped", "todo"])
    suiteCount += line.sum(after: ["suites"])
    guard line.text.hasPrefix("duration_ms ") else { return }
    transcript.endRun(coveringLaterLines: true)
    end = line.number
  }

  /// Matches an entry of the final `failing tests:` list to an earlier failed result, and returns whether it found one.
  ///
  /// The list is in the order of the results.
  private mutating func repeats(_ name: String, at line: OutputLine) -> Bool {
    let isMeant = { (result: ResultTree.Result) -> Bool in
      result.status == .failed && !result.hasOwnFailure && result.name == name
    }
    guard
      let index = tree.results[(nextRepeated ?? 0)...].firstIndex(where: isMeant)
        ?? tree.results.firstIndex(where: isMeant)
    else { return false }
    tree.results[index].hasOwnFailure = true
    repetitions.append((tree.results[index].id, line.number))
    nextRepeated = index + 1
    return true
  }

  private mutating func read(
    _ title: Title, status: TestResult.Status?, in line: OutputLine,
    into transcript: inout Transcript
  ) {
    if title.duration == nil, status == nil {
      parents.removeAll { $0.indentation >= line.indentation }
      return parents.append((title.name, line.indentation))
    }
    // Only a test that was cancelled before it began has no duration.
    let isMember: Bool = parents.last?.indentation == line.indentation - Self.indentationOfMember
    guard title.duration != nil || isMember && status == .failed else { return }
    let isGroup: Bool = parents.contains { $0 == (title.name, line.indentation) }
    if isGroup { parents.removeAll { $0.indentation >= line.indentation } }
    transcript.enterRun()
    hasOwnDuration = hasOwnDuration || title.duration?.has(".") == true
    let outcome: TestResult.Status? = title.skipReason == nil ? status : .skipped
    tree.results.append(
      ResultTree.Result(
        line: line.number, indentation: line.indentation, name: title.name, status: outcome,
        skipReason: title.skipReason, groups: parents.map(\.name),
        isDoubtful: title.duration == nil, ownsPrecedingResults: isGroup))
    if outcome == .failed { transcript.noteFailure(.sincePreviousResult) }
  }

  /// What follows the sign in a line such as `﹣ adds (1.2ms) # no database`.
  private struct Title {
    var name: String
    var duration: String?
    /// The reason for a test that is skipped or still to do, which may be empty; nil for any other.
    var skipReason: String?

    init(_ text: String) {
      name = text
      let head: String? = text.hasSuffix("ms)") ? text : text.before("ms) # ").map { $0 + "ms)" }
      guard let head, let start = head.lastIndex(of: "(") else { return }
      (name, duration) = (String(head[..<start]).trimmed, String(head[start...]))
      skipReason = text.following(head + " # ").map {
        ["skip", "todo"].contains($0.lowercased()) ? "" : $0
      }
    }
  }

  static func failedTest(in text: String) -> String? {
    text.following("✖ ").map(Title.init).flatMap {
      $0.duration != nil && $0.skipReason == nil ? $0.name : nil
    }
  }

  static func timingHints(in line: OutputLine) -> [TimingHint] {
    line.text.hasPrefix("✔ ") ? [.boundary] : []
  }
}

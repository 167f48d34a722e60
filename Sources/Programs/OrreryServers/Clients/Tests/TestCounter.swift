import Determinism
import Text

/// Counts the tests in the log of a test program, which may start several runners in turn.
struct TestCounter {
  /// What runners say of a package or a project without tests.
  private static let emptyNotices: [String] = [
    "testing: warning: no tests to run", "[no tests to run]", "[no test files]",
    "] No tests to run.", "] Tests are skipped.", "No tests were found!!!", "No tests executed!",
  ]

  /// Why the first test that gave a reason was skipped.
  private(set) var skipReason: String?
  /// The exit code by which the last runner says that it has found no test.
  private(set) var emptyExitCode: Int32 = 0
  private var summaries: TestCount?
  /// From the lines about single tests of runners that may print no summary: `pytest -qq`, Gradle and CTest.
  private var singles: TestCount?
  private var hasEmptyPackage: Bool = false
  /// Go and Gradle by default say only that a package has passed.
  private var hasUncountedPackage: Bool = false
  private var goTests: [(name: String, isSkipped: Bool)] = []
  private var goParents: SortedMap<String, Bool> = SortedMap()
  private var tap: TestCount = TestCount()
  private var hasTAPPlan: Bool = false
  private var nodeSummary: TestCount = TestCount()
  private var unittestTotal: Int?
  private var unittestPasses: Int = 0
  private var isInMochaSummary: Bool = false
  private var previous: String = ""

  /// Nil if the log does not tell.
  var count: TestCount? {
    var parts: [TestCount?] = [TestCount.fuller(of: [summaries, singles]), hasTAPPlan ? tap : nil]
    // A test of Go passes if all of its subtests are skipped.
    parts += goTests.filter { goParents[$0.name] == nil }.map { Self.one(skipped: $0.isSkipped) }
    if hasEmptyPackage, !hasUncountedPackage { parts.append(TestCount()) }
    let known: [TestCount] = parts.compactMap(\.self)
    return known.isEmpty ? nil : known.reduce(TestCount(), +)
  }

  /// Takes a line without colours and indentation.
  mutating func add(_ line: String) {
    guard !line.isEmpty else { return }
    let summary: TestSummary = TestSummary(line)
    if let count = summary.count { add(summary: count) }
    if summary.pytest != nil { emptyExitCode = 5 }
    if line == "error: no tests to run" { emptyExitCode = 4 }
    if Self.emptyNotices.contains(where: line.hasSuffix) { hasEmptyPackage = true }
    read(pytest: line)
    read(unittest: line, as: summary)
    read(go: line)
    read(gradle: line, as: summary)
    read(ctest: line)
    read(tap: line)
    read(javaScript: line, as: summary)
    previous = line
  }

  private static func one(skipped: Bool) -> TestCount {
    skipped ? TestCount(skipped: 1) : TestCount(ran: 1)
  }

  private mutating func add(summary: TestCount) { summaries = (summaries ?? TestCount()) + summary }

  private mutating func add(single: TestCount) { singles = (singles ?? TestCount()) + single }

  private mutating func note(reason: String?) {
    if skipReason == nil, let text = reason?.trimmed, !text.isEmpty { skipReason = text }
  }

  private mutating func read(pytest line: String) {
    note(reason: line.following("SKIPPED [")?.after(": "))
    guard line.hasSuffix("%]"), let signs = line.before(" [")?.trimmed,
      signs.allSatisfy({ ".sxXFE".contains($0) })
    else { return }
    for sign in signs { add(single: Self.one(skipped: sign == "s" || sign == "x")) }
  }

  /// Skipped classes and subtests are among its skips and not in its total, so visible passes count too.
  private mutating func read(unittest line: String, as summary: TestSummary) {
    note(reason: line.after(" ... skipped ").map { String($0.dropFirst().dropLast()) })
    if line.hasSuffix(" ... ok") { unittestPasses += 1 }
    if line.hasPrefix("-----"), previous.allSatisfy({ ".sx".contains($0) }) {
      unittestPasses += previous.count { $0 == "." }
    }
    if line.hasPrefix("Ran "), line.has(" test in ") || line.has(" tests in ") {
      unittestTotal = summary.number(after: ["Ran"])
    }
    guard let total = unittestTotal,
      ["OK", "FAILED", "NO TESTS RAN"].contains(line.before(" (") ?? line)
    else { return }
    let skipped: Int = TestSummary(line.replacing("expected failures", with: "skipped"))
      .number(after: ["skipped"])
    add(summary: TestCount(ran: max(total - skipped, min(total, unittestPasses)), skipped: skipped))
    (unittestTotal, unittestPasses, emptyExitCode) = (nil, 0, 5)
  }

  private mutating func read(go line: String) {
    if line.hasPrefix("ok  \t") && !line.has("[no tests to run]")
      || line == "PASS" && !previous.hasSuffix("no tests to run")
    {
      hasUncountedPackage = true
    }
    guard let rest = line.after("--- "),
      let name = ["PASS: ", "FAIL: ", "SKIP: "].compactMap(rest.following).first?.before(" (")
    else { return }
    goTests.append((name, rest.hasPrefix("SKIP")))
    if rest.hasPrefix("SKIP") { note(reason: previous.after("_test.go:")?.after(": ")) }
    for end in name.indices where name[end] == "/" { goParents[String(name[..<end])] = true }
  }

  private mutating func read(gradle line: String, as summary: TestSummary) {
    if let task = line.following("> Task :")?.split(separator: ":").last?.split(separator: " "),
      let name = task.first, name == "test" || name.hasSuffix("Test")
    {
      if task.count == 1 || task[1] == "FAILED" {
        hasUncountedPackage = true
      } else {
        hasEmptyPackage = true
      }
    } else if [" PASSED", " FAILED", " SKIPPED"].contains(where: line.hasSuffix), line.has(" > ") {
      add(single: Self.one(skipped: line.hasSuffix("SKIPPED")))
    } else if summary.counts(["test", "tests"]), line.has(" completed, ") {
      let skipped: Int = summary.number(before: ["skipped"])
      let total: Int = summary.number(before: ["test", "tests"])
      add(summary: TestCount(ran: max(0, total - skipped), skipped: skipped))
    }
  }

  private mutating func read(ctest line: String) {
    guard line.hasSuffix(" sec"), line.after(" Test ")?.trimmed.hasPrefix("#") == true else {
      return
    }
    add(single: Self.one(skipped: line.has("***Skipped") || line.has("***Not Run")))
  }

  private mutating func read(tap line: String) {
    let isPlan: Bool = line.following("1..").flatMap { Int($0.before(" #") ?? $0) } != nil
    guard isPlan || line == "ok" || line.hasPrefix("ok ") || line.hasPrefix("not ok") else {
      return
    }
    let directive: String = line.after(" # ") ?? ""
    let isSkipped: Bool = ["skip", "todo"].contains(where: directive.lowercased().hasPrefix)
    if isSkipped { note(reason: directive.after(" ")) }
    if isPlan { hasTAPPlan = true } else { tap = tap + Self.one(skipped: isSkipped) }
  }

  /// Mocha and `node --test`, whose summaries take several lines, and Jest and Vitest without tests.
  private mutating func read(javaScript line: String, as summary: TestSummary) {
    if line.hasPrefix("No test"), line.has(" found, exiting with code ") {
      (hasEmptyPackage, emptyExitCode) = (true, 1)
    }
    isInMochaSummary =
      summary.counts(["passing"]) && line.hasSuffix(")")
      || isInMochaSummary && summary.counts(["pending", "failing"])
    if isInMochaSummary {
      let ran: Int = summary.number(before: ["passing", "failing"])
      add(summary: TestCount(ran: ran, skipped: summary.number(before: ["pending"])))
    }
    guard let rest = line.following("# ") ?? line.following("ℹ ") else { return }
    if rest.hasPrefix("tests ") { nodeSummary = TestCount() }
    nodeSummary.ran += summary.number(after: ["pass", "fail", "cancelled"])
    nodeSummary.skipped += summary.number(after: ["skipped", "todo"])
    guard rest.hasPrefix("duration_ms ") else { return }
    // Its TAP has a passing line for each suite too.
    add(summary: nodeSummary)
    tap = TestCount()
  }
}

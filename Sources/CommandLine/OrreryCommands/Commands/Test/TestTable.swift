import Exploration
import OrreryServers
import Terminal

/// What a campaign says of each test of a suite: which always pass, which always fail, and which are flaky.
///
/// Every finding is in some row, so one that names no test, such as a hang, has a row of its own.
struct TestTable {
  /// One way in which a test fails.
  struct Example {
    let text: String
    let seed: UInt64
    /// Why the seed does not repeat the run, if it does not.
    var obstacle: ReplayObstacle?
  }

  struct Row {
    let name: String
    let failures: Int
    let runs: Int
    let examples: [Example]

    var isFlaky: Bool { failures < runs }

    var rate: String {
      guard isFlaky else {
        return runs == 1 ? "failed in its one run" : "failed in all \(runs) runs"
      }
      let percent: Int = min(99, (failures * 100 + runs / 2) / runs)
      return "failed in \(failures) of \(runs) runs (\(percent == 0 ? "under 1" : "\(percent)") %)"
    }
  }

  private(set) var rows: [Row] = []
  /// The names of the tests that never failed, as far as their runner gives any.
  let passing: [String]
  /// How many tests never failed; nil if their runner does not count.
  private(set) var passingCount: Int?
  /// Those that ended with a verdict.
  let runs: Int
  /// What Orrery has refused in a failing run; any test of that run may have met it.
  let doubt: String?

  init(_ result: CampaignResult) {
    runs = result.runs - result.unknown.count
    let findings: [Finding] = result.groups.map(\.example)
    doubt = findings.lazy.compactMap(\.doubt).first
    let all: [TestTally] = result.judged.flatMap { $0.tally?.tests ?? [] }
    let named: [TestTally] = all.filter { !$0.name.isEmpty }
    let unnamed: Int = all.first { $0.name.isEmpty }?.passed ?? 0
    let failing: [TestTally] = named.filter { $0.failed > 0 }
    passing = named.filter { $0.failed == 0 && $0.passed > 0 }.map(\.fullName)
    // Without a name for each pass, a test has passed in every run that does not name it.
    let namesPasses: Bool = unnamed == 0 && named.contains { $0.passed > 0 }
    for test in failing where !failing.contains(where: test.failsOnlyWith) {
      let own: [Example] = findings.filter(test.isSubject).map { $0.example($0.reasonOfTest) }
      let reported: [Example] =
        test.failure.map { [Example(text: $0.message, seed: $0.seed)] } ?? []
      let count: Int = namesPasses ? test.passed + test.failed : runs
      rows.append(
        Row(
          name: test.fullName, failures: min(count, test.failed), runs: count,
          examples: own.isEmpty ? reported : own))
    }
    if runs > 0, !all.isEmpty {
      let hidden: Int = namesPasses ? 0 : rows.map { $0.runs - $0.failures }.reduce(0, +)
      passingCount = passing.isEmpty ? max(0, unnamed - hidden) / runs : passing.count
    }
    for group in result.groups where !failing.contains(where: { $0.isSubject(of: group.example) }) {
      rows.append(
        Row(
          name: group.example.subject, failures: group.count, runs: max(runs, group.count),
          examples: [group.example.example(group.example.plainDetail)]))
    }
  }

  /// The counts, as the items of a list.
  var headline: [String] {
    let flaky: Int = rows.count(where: \.isFlaky)
    let counted = { (count: Int, verb: (one: String, several: String, past: String)) -> String? in
      let words: String = runs == 1 ? verb.past : "always " + (count == 1 ? verb.one : verb.several)
      return count > 0 ? "\(TextLayout.grouped(count)) \(words)" : nil
    }
    return [
      flaky > 0 ? "\(flaky) flaky" : rows.isEmpty ? "no failures" : nil,
      counted(rows.count - flaky, ("fails", "fail", "failed")),
      counted(passingCount ?? 0, ("passes", "pass", "passed")),
    ].compactMap(\.self)
  }
}

extension TestTally {
  fileprivate var fullName: String { group.isEmpty ? name : "\(group).\(name)" }

  /// A test of Go fails with each of its subtests.
  fileprivate func failsOnlyWith(_ other: TestTally) -> Bool {
    other.failed == failed && other.name.hasPrefix(name + "/")
  }
}

extension Finding {
  fileprivate func example(_ text: String) -> TestTable.Example {
    TestTable.Example(text: text, seed: seed, obstacle: replayObstacle)
  }

  /// What has failed, if that is no test.
  fileprivate var subject: String {
    guard kind.hasPrefix("client ") else { return kind }
    return kind.hasPrefix("client failed its test")
      ? "the command" : "the command " + kind.trimmingPrefix("client ")
  }

  private var rangeOfDoubt: Range<String.Index>? {
    guard let start = detail.firstRange(of: RefusedCalls.opening)?.lowerBound,
      let end = detail[start...].firstRange(of: RefusedCalls.doubt)?.upperBound
    else { return nil }
    return start..<end
  }

  fileprivate var doubt: String? { rangeOfDoubt.map { String(detail[$0]) } }

  /// Without the time and the doubt.
  fileprivate var plainDetail: String {
    let own: Substring = rangeOfDoubt.map { detail[..<$0.lowerBound].dropLast(2) } ?? detail[...]
    return String(own.replacing(/, at event \d+, [\d.]+ ms/, with: ""))
  }

  /// Also without the node, the test's name and the runner's exit code.
  fileprivate var reasonOfTest: String {
    let detail: String = plainDetail
    let head: Substring = kind.split(separator: Self.testError)[0].drop { $0 != " " }
    let rest: Substring =
      detail.firstRange(of: head).map { detail[$0.upperBound...] } ?? detail[...]
    return String(
      rest.replacing(/, and exited with code \d+/, with: "", maxReplacements: 1)
        .drop(while: ":;. ".contains))
  }
}

package import Exploration
import Terminal

/// What a campaign says of each test of a suite: which always pass, which always fail, and which are flaky.
///
/// Every finding is in some row, so one that names no test, such as a hang, has a row of its own.
package struct TestTable {
  package struct Row {
    package let name: String
    package let failures: Int
    package let runs: Int
    package let text: String
    package let seed: UInt64
    /// Why the seed does not repeat the run, if it does not.
    package let obstacle: ReplayObstacle?

    package var isFlaky: Bool { failures < runs }

    package var rate: String {
      guard isFlaky else {
        return runs == 1 ? "failed in its one run" : "failed in all \(runs) runs"
      }
      let percent: Int = min(99, (failures * 100 + runs / 2) / runs)
      return "failed in \(failures) of \(runs) runs (\(percent == 0 ? "under 1" : "\(percent)") %)"
    }
  }

  package private(set) var rows: [Row] = []
  /// The names of the tests that never failed, as far as their runner gives any.
  package private(set) var passing: [String] = []
  /// How many tests never failed; nil if their runner does not count.
  package private(set) var passingCount: Int?
  /// Those that ended with a verdict.
  package let runs: Int

  package init(_ result: CampaignResult) {
    runs = result.runs - result.unknown.count
    let all: [TestTally] = result.judged.flatMap { $0.tally?.tests ?? [] }
    let (named, unnamed): ([TestTally], Int) = (
      all.filter { !$0.name.isEmpty }, all.first { $0.name.isEmpty }?.passed ?? 0
    )
    let failing: [TestTally] = named.filter { $0.failed > 0 }
    passing = named.filter { $0.failed == 0 && $0.passed > 0 }.map(\.fullName)
    // Without a name for each pass, a test has passed in every run that does not name it.
    let namesPasses: Bool = unnamed == 0 && named.contains { $0.passed > 0 }
    rows = failing.compactMap { test in
      let (count, failures): (Int, Int) =
        namesPasses ? (test.passed + test.failed, test.failed) : (runs, min(runs, test.failed))
      let finding: Finding? = result.groups.map(\.example).first { $0.isAbout(test) }
      return test.failure.map {
        Row(
          name: test.fullName, failures: failures, runs: count,
          text: finding?.reasonOfTest ?? $0.message, seed: finding?.seed ?? $0.seed,
          obstacle: finding?.replayObstacle)
      }
    }
    if runs > 0, !all.isEmpty {
      let hidden: Int = namesPasses ? 0 : rows.map { max(0, $0.runs - $0.failures) }.reduce(0, +)
      let counted: Int = passing.isEmpty ? max(0, unnamed - hidden) / runs : 0
      passingCount = passing.count + counted
    }
    rows += result.groups.filter { !failing.contains(where: $0.example.isAbout) }.map {
      Row(
        name: $0.example.kindOfCommand, failures: $0.count,
        runs: max(runs, $0.count), text: $0.example.timelessDetail, seed: $0.example.seed,
        obstacle: $0.example.replayObstacle)
    }
  }

  /// The counts, as the items of a list.
  package var headline: [String] {
    let flaky: Int = rows.count(where: \.isFlaky)
    let (failing, passing): (Int, Int) = (rows.count - flaky, passingCount ?? 0)
    return [
      flaky > 0 ? "\(flaky) flaky" : rows.isEmpty ? "no failures" : nil,
      failing > 0 ? "\(failing) always fail\(failing == 1 ? "s" : "")" : nil,
      passing > 0 ? "\(TextLayout.grouped(passing)) always pass\(passing == 1 ? "es" : "")" : nil,
    ].compactMap(\.self)
  }
}

extension TestTally {
  fileprivate var fullName: String { group.isEmpty ? name : "\(group).\(name)" }
}

extension Finding {
  /// Whether it is a failure of that test; a JUnit report has only the last part of the name that a log has.
  func isAbout(_ test: TestTally) -> Bool {
    let words: String = "\(kind.split(separator: Self.testError).first ?? "") "
    return words.contains("failed the test ")
      && [" ", ".", "::"].contains { words.contains("\($0)\(test.name) ") }
  }

  fileprivate var kindOfCommand: String {
    kind.hasPrefix("client ") ? "the command " + kind.trimmingPrefix("client ") : kind
  }

  fileprivate var timelessDetail: String { detail.replacing(/, at event \d+, [\d.]+ ms/, with: "") }

  /// Its detail without the node, the test's name and the runner's exit code.
  fileprivate var reasonOfTest: String {
    let detail: String = timelessDetail
    let head: Substring = kind.split(separator: Self.testError)[0].drop { $0 != " " }
    let rest: Substring =
      detail.firstRange(of: head).map { detail[$0.upperBound...] } ?? detail[...]
    return String(
      rest.replacing(/, and exited with code \d+/, with: "", maxReplacements: 1)
        .drop(while: ":; ".contains))
  }
}

import Exploration
import ProtocolKit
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
    doubt = findings.lazy.compactMap(\.subject?.doubt).first
    let all: [TestTally] = result.judged.flatMap { $0.tally?.tests ?? [] }
    let named: [TestTally] = all.filter { !$0.name.isEmpty }
    let unnamed: Int = all.first { $0.name.isEmpty }?.passed ?? 0
    let failing: [TestTally] = named.filter { $0.failed > 0 }
    passing = named.filter { $0.failed == 0 && $0.passed > 0 }.map(\.fullName)
    // Without a name for each pass, a test has passed in every run that does not name it.
    let namesPasses: Bool = unnamed == 0 && named.contains { $0.passed > 0 }
    for test in failing {
      let shown: [Finding] = findings.filter(test.isSubject)
      guard !test.failsOnlyWithSubtest(among: failing, shownBy: shown) else { continue }
      let own: [Example] = shown.map { $0.example($0.reasonOfTest) }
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
          name: group.example.rowName, failures: group.count, runs: max(runs, group.count),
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

  /// Whether this is a test of Go that has failed only because one subtest did, whose row says more.
  fileprivate func failsOnlyWithSubtest(among failing: [TestTally], shownBy findings: [Finding])
    -> Bool
  {
    guard let test = findings.first?.subject?.test else {
      // Only a JUnit report names the test, and it does not say which runner wrote it.
      return failing.contains { $0.failed == failed && $0.isSubtest(ofGoTest: name, in: group) }
    }
    return test.hasFailedSubtest
      && failing.contains { $0.failed == failed && $0.isSubtest(ofGoTest: test.name, in: group) }
  }

  private func isSubtest(ofGoTest parent: String, in group: String) -> Bool {
    self.group == group && name.hasPrefix(parent + "/")
      && ["Test", "Fuzz", "Benchmark"].contains(where: parent.hasPrefix)
  }
}

extension Finding {
  fileprivate func example(_ text: String) -> TestTable.Example {
    TestTable.Example(text: text, seed: seed, obstacle: replayObstacle)
  }

  /// The name of the row for a finding that belongs to no test's row.
  fileprivate var rowName: String {
    guard let subject, subject.role == "client", let symptom = subject.symptom else { return kind }
    let isPlainFailure: Bool = subject.test == nil && subject.programEnd != nil
    return isPlainFailure ? "the command" : "the command \(symptom)"
  }

  /// The detail without the time, and without the doubt, which the table shows once for all rows.
  fileprivate var plainDetail: String { subject?.statementWithoutDoubt ?? detail }

  /// Why a test failed: the plain detail without the node, the test's name and the runner's exit code.
  fileprivate var reasonOfTest: String {
    guard var subject, let test = subject.test else { return plainDetail }
    let death: String? = subject.programEnd.flatMap {
      $0.exitCode == nil ? ", and \($0.text)" : nil
    }
    subject.clauses = [test.circumstances + (death ?? "")] + subject.clauses.dropFirst()
    return String(subject.statementWithoutDoubt.drop(while: ":;. ".contains))
  }
}

extension FindingSubject {
  /// The statement, and the remarks before the first one that casts doubt.
  fileprivate var statementWithoutDoubt: String {
    ([statement] + remarks.prefix { $0.doubt == nil }.map(\.text)).joined(separator: ". ")
  }
}

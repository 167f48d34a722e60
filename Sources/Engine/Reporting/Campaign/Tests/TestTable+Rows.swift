import Determinism
package import Exploration
package import ProtocolKit
import Terminal

/// The table in words: a headline, and a row for each test or finding that fails.
extension TestTable {
  /// One way in which a test fails.
  package struct Example {
    package let text: String
    package let seed: UInt64
    package let replay: String
    /// Why the seed does not repeat the run, if it does not.
    package var obstacle: ReplayObstacle?
    package var cause: FailureCause?
    package var verdict: FailedTest.Verdict?
  }

  /// A failing test, the failing tests without names, or a finding about the whole command.
  package struct Row {
    package let name: String
    package let standing: Standing
    /// How often it failed, in words.
    package let rate: String
    package let examples: [Example]
    /// Whether the baseline has all of its findings; nil without a baseline.
    package let isKnown: Bool?
    /// Whether it stands for the failed tests that their runner did not name.
    var isUnnamed: Bool = false

    /// What the faults have shown about an ordinary test; nil for any other failure.
    package var verdict: FailedTest.Verdict? { examples.first?.verdict }
  }

  /// The reason for skips is cut to this many characters in the headline, which should stay one line.
  private static let longestReason: Int = 50

  private static let wordsOfOwnTests: String = "passed in the control run alone"

  private var rateOfControl: String {
    review.result.control?.repetitions.map {
      "failed in a control run, of which there were \(TextLayout.grouped($0 + 1))"
    } ?? "failed in the control run"
  }

  /// The rows of all failures: the new before the known, and within those wrong answers first, then the flaky.
  package var rows: [Row] { allRows.filter { $0.standing != .sensitiveToLoad } }

  /// The rows of what fails only under longer stalls than the user tolerates.
  package var loadSensitiveRows: [Row] { allRows.filter { $0.standing == .sensitiveToLoad } }

  private var allRows: [Row] {
    let failing: [Test] = tests.filter { $0.standing.isFailing || $0.standing == .sensitiveToLoad }
    let ofTests: [Row] = failing.indices.filter { !Self.failsOnlyWithSubtest(at: $0, in: failing) }
      .map { row(of: failing[$0]) }
    let rank = { (row: Row) -> (Int, Int, Int) in
      (
        row.isKnown == true ? 1 : 0, row.verdict == .wrongAnswer ? 0 : 1,
        row.standing == .flaky ? 0 : 1
      )
    }
    return (ofTests + otherRows).sorted { rank($0) < rank($1) }
  }

  private var quotedSkipReason: String {
    skipReason.map {
      " (\"\(TextLayout.truncated(PrintableText($0).description, to: Self.longestReason))\")"
    } ?? ""
  }

  /// The counts, as the items of a list; `rows` are this table's.
  package func headline(with rows: [Row]) -> [String] {
    let count = { (standing: Standing) -> Int in
      standing.isFailing
        ? rows.count { $0.standing == standing && !$0.isUnnamed && $0.verdict == nil }
        : tests.count { $0.standing == standing }
    }
    let item = { (number: Int, one: String, several: String, past: String?) -> String? in
      let words: String = (runs == 1 ? past : nil) ?? (number == 1 ? one : several)
      return number > 0 ? "\(TextLayout.grouped(number)) \(words)" : nil
    }
    let least: Int = suite?.runs == runs ? suite?.passed.least ?? 0 : 0
    let passes: String? =
      alwaysPassing.map { item($0, "always passes", "always pass", "passed") }
      ?? item(least, "or more pass in each run", "or more pass in each run", nil)
    let sensitive: [Row] = loadSensitiveRows
    let unnamedFailures: Int =
      sensitive.contains(where: \.isUnnamed) ? 0 : suite?.unnamedFailed.most ?? 0
    let known: Int = rows.count { $0.isKnown == true }
    let judged = { (verdict: FailedTest.Verdict) in rows.count { $0.verdict == verdict } }
    return [
      item(judged(.wrongAnswer), "with a wrong answer", "with wrong answers", nil),
      item(judged(.wrongWrite), "with a wrong write", "with wrong writes", nil),
      item(judged(.afterHeal), "fails after the heal", "fail after the heal", nil),
      item(count(.flaky), "flaky", "flaky", nil),
      item(count(.alwaysFails), "always fails", "always fail", "failed"),
      item(count(.failsWhenRun), "fails whenever it runs", "fail whenever they run", nil),
      item(
        count(.failsInControl), "fails only in the control run", "fail only in the control run", nil
      ),
      item(unnamedFailures, "failed without a name", "failed without names", nil),
      known > 0 ? (known == rows.count ? "all known" : "\(rows.count - known) new") : nil,
      item(sensitive.count, "sensitive to load", "sensitive to load", nil),
      item(count(.expectedErrors), "with only expected errors", "with only expected errors", nil),
      item(count(.undecided), "undecided", "undecided", nil), passes,
      item(count(.passesWhenRun), "passes whenever it runs", "pass whenever they run", nil),
      item(count(.passesInControl), Self.wordsOfOwnTests, Self.wordsOfOwnTests, nil),
      item(skipped, "skipped" + quotedSkipReason, "skipped" + quotedSkipReason, nil),
    ].compactMap(\.self)
  }

  /// How often a test had each outcome, as in `failed in 2 of 8 runs (25 %), not reached in 1`.
  package func rate(of test: Test) -> String {
    let (tally, runs): (TestTally, Int) = (test.tally, runs(of: test))
    let head: String =
      tally.failed > 0
      ? Self.rate(ofFailures: tally.failed, in: runs)
      : tally.passed > 0
        ? "passed in \(tally.passed) of \(TextLayout.counted(runs, noun: "run"))" : ""
    let others: [(words: String, count: Int)] = [
      ("passed on a retry", tally.runs(with: .passedOnRetry)),
      ("began and did not end", tally.runs(with: .unfinished)),
      ("an expected error", tally.expected ?? 0),
      ("undecided", tally.runs(with: .undecided)),
      // An expected error is stored as a skip.
      ("skipped", tally.runs(with: .skipped) - (tally.expected ?? 0)),
      ("not reached", runsThatMissed(test) ?? 0),
    ]
    let clauses: [String] = others.filter { $0.count > 0 }.map {
      $0.count == runs && head.isEmpty
        ? "\($0.words) in every run" : runs == 1 ? $0.words : "\($0.words) in \($0.count)"
    }
    let omission: String =
      tally.leftOut.map { "left out of " + TextLayout.counted($0, noun: "focused run") } ?? ""
    let simulated: String = ([head] + clauses + [omission]).filter { !$0.isEmpty }
      .joined(separator: ", ")
    if test.standing == .passesInControl { return "passed in the control run, which alone has it" }
    if tally.failed == 0, test.standing == .flaky {
      return
        "failed in a lap, after it had passed \(TextLayout.counted(tally.passed, noun: "run")) and "
        + TextLayout.counted(test.laps?.passed ?? 0, noun: "lap")
    }
    guard test.standing == .failsInControl else { return simulated }
    return rateOfControl + (tally.mentions == 0 ? "" : "; in the simulation, \(simulated)")
  }

  private static func rate(ofFailures failures: Int, in runs: Int) -> String {
    guard failures < runs else {
      return runs <= 1 ? "failed in its one run" : "failed in all \(runs) runs"
    }
    let percent: Int = min(99, Int((Double(failures) * 100 / Double(runs)).rounded()))
    return "failed in \(failures) of \(runs) runs (\(percent == 0 ? "under 1" : "\(percent)") %)"
  }

  private func row(of test: Test) -> Row {
    let own: [Example] = test.findings.filter { !$0.standsForFurtherTests }.map {
      example(of: $0, text: $0.example.reasonOfTest)
    }.sorted { $0.verdict == .wrongAnswer && $1.verdict != .wrongAnswer }
    return Row(
      name: test.name, standing: test.standing, rate: rate(of: test),
      examples: own.isEmpty ? examples(in: test.tally) : own, isKnown: test.isKnown)
  }

  /// One row for the failed tests without names, and one for each other kind of finding about the command.
  private var otherRows: [Row] {
    let unnamedRuns: Int = suite?.runsWithUnnamedFailure ?? 0
    let isOfUnnamed = { (group: CampaignResult.Group) in
      group.example.subject?.unnamedFailures != nil
    }
    var rows: [Row] = []
    if unnamedRuns > 0, let unnamed, let suite {
      let findings: [CampaignResult.Group] = otherFindings.filter(isOfUnnamed)
      let range: SuiteTally.Extremes = suite.unnamedFailed
      let bound: String = range.least == range.most || range.most == 1 ? "" : "up to "
      var row: Row = row(
        named: "\(bound)\(TextLayout.grouped(range.most)) failed, names unknown", of: findings,
        failing: unnamedRuns, otherwise: examples(in: unnamed))
      row.isUnnamed = true
      rows.append(row)
    }
    let rest: [CampaignResult.Group] = otherFindings.filter { rows.isEmpty || !isOfUnnamed($0) }
    for name in rest.map(\.example.rowName) where !rows.contains(where: { $0.name == name }) {
      let findings: [CampaignResult.Group] = rest.filter { $0.example.rowName == name }
      let failures: Int = findings.reduce(0) { $0.saturatingSum(with: $1.count) }
      rows.append(row(named: name, of: findings, failing: failures, otherwise: []))
    }
    return rows
  }

  private func row(
    named name: String, of findings: [CampaignResult.Group], failing failures: Int,
    otherwise fallback: [Example]
  ) -> Row {
    let isOfControl: Bool = findings.contains(where: \.example.isOfControlRun)
    let simulated: Standing =
      findings.areOnlySensitiveToLoad ? .sensitiveToLoad : failures < runs ? .flaky : .alwaysFails
    return Row(
      name: name, standing: isOfControl ? .failsInControl : simulated,
      rate: isOfControl ? rateOfControl : Self.rate(ofFailures: failures, in: runs),
      examples: findings.isEmpty
        ? fallback : findings.map { example(of: $0, text: $0.example.plainDetail) },
      isKnown: review.areKnown(findings.filter { !$0.isSensitiveToLoad }))
  }

  private func example(of group: CampaignResult.Group, text: String) -> Example {
    Example(
      text: text, seed: group.example.seed, replay: replay(group),
      obstacle: group.example.replayObstacle, cause: group.cause,
      verdict: group.example.subject?.test?.verdict)
  }

  /// The first failure in a tally, for a test without a finding of its own.
  private func examples(in tally: TestTally) -> [Example] {
    guard let failure = tally.failure else { return [] }
    let replay: String = review.replayOfRun(scenario, failure.seed)
    return [Example(text: failure.message, seed: failure.seed, replay: replay)]
  }

  /// Whether one of the failing tests is a test of Go that has failed only because a subtest did, whose row says more.
  private static func failsOnlyWithSubtest(at index: Int, in failing: [Test]) -> Bool {
    let parent: TestTally = failing[index].tally
    let described: FailedTest? = failing[index].findings.first { !$0.standsForFurtherTests }?
      .example.subject?.test
    guard described?.hasFailedSubtest ?? true || parent.isFromReport == true,
      ["Test", "Fuzz", "Benchmark"].contains(where: parent.name.hasPrefix)
    else { return false }
    // The tests are sorted, so all whose names extend the parent's follow it directly.
    return failing[(index + 1)...].lazy.map(\.tally)
      .prefix { $0.group == parent.group && $0.name.hasPrefix(parent.name) }
      .contains { $0.failed == parent.failed && $0.name.hasPrefix(parent.name + "/") }
  }
}

extension Finding {
  /// The name of the row for a finding that belongs to no test's row.
  fileprivate var rowName: String {
    guard let subject, subject.role == "client", let symptom = subject.symptom else { return kind }
    let isPlainFailure: Bool = subject.test == nil && subject.programEnd != nil
    return isPlainFailure ? "the command" : "the command \(symptom)"
  }

  /// The detail without the time.
  fileprivate var plainDetail: String { subject?.statementWithRemarks ?? detail }

  /// Why a test failed: the plain detail without the node, the test's name and the runner's usual exit code.
  fileprivate var reasonOfTest: String {
    guard var subject, var test = subject.test else { return plainDetail }
    let end: FindingSubject.ProgramEnd? = subject.programEnd.flatMap {
      $0.exitCode == nil || test.status == .unfinished ? $0 : nil
    }
    // The row's rate says how the test ended.
    test.status = .failed
    let ending: String = end.map { "; the command \($0.text)" } ?? ""
    subject.clauses = [test.circumstances + ending] + subject.clauses.dropFirst()
    return String(subject.statementWithRemarks.drop(while: ":;. ".contains))
  }
}

extension FindingSubject {
  fileprivate var statementWithRemarks: String {
    ([statement] + remarks.map(\.text)).joined(separator: ". ")
  }
}

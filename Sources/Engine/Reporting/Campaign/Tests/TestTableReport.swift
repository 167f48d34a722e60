import Exploration
import ProtocolKit

/// The table of a campaign's tests, as JSON shows it; scripts rely on these names.
enum TestTableReport {
  /// The named tests of some tables and their remainders; each is nil where the JSON leaves it out.
  static func fields(of tables: [TestTable]) -> (named: [Test]?, unnamed: [Unnamed]?) {
    let named: [Test] = tables.flatMap { table in table.tests.map { Test($0, in: table) } }
    let unnamed: [Unnamed] = tables.compactMap(Unnamed.init)
    return (tables.isEmpty ? nil : named, unnamed.isEmpty ? nil : unnamed)
  }

  /// A test that its runner has named; a field that does not apply is absent.
  struct Test: Encodable {
    /// The number of runs with each outcome.
    struct Runs: Encodable {
      let passed: Int
      let failed: Int
      let passed_on_retry: Int
      let unfinished: Int
      let skipped: Int
      let undecided: Int
      let not_reached: Int?
      let left_out: Int?
    }

    let scenario: String
    let suite: String?
    let name: String
    let outcome: TestTable.Standing
    let runs: Runs
    let passed_laps: Int?
    let failure_when_repeated: String?
    let stalled_runs: Int
    let faulted_runs: Int?
    let expected_errors: Int?
    let expected_error: String?
    let warning: String?
    let verdict: FailedTest.Verdict?
    let failure_rate: Double
    let seeds: [String]
    let message: String?
    let skip_reason: String?
    let signatures: [String]?
    let known: Bool?
    let replay: String?
    let cause: CauseReport?

    init(_ test: TestTable.Test, in table: TestTable) {
      let tally: TestTally = test.tally
      (scenario, name, outcome) = (table.scenario, tally.name, test.standing)
      suite = tally.group.isEmpty ? nil : tally.group
      runs = Runs(
        passed: tally.passed, failed: tally.runs(with: .failed),
        passed_on_retry: tally.runs(with: .passedOnRetry),
        unfinished: tally.runs(with: .unfinished),
        skipped: tally.runs(with: .skipped), undecided: tally.runs(with: .undecided),
        not_reached: table.runsThatMissed(test), left_out: tally.leftOut)
      (passed_laps, failure_when_repeated) = (test.laps?.passed, test.laps?.repetition)
      stalled_runs = tally.stalled ?? 0
      (faulted_runs, expected_errors) = (tally.faulted, tally.expected)
      (expected_error, warning) = (tally.expectedError?.message, tally.warning?.message)
      let verdicts: [FailedTest.Verdict] = test.findings.compactMap(
        \.example.subject?.test?.verdict)
      verdict = verdicts.contains(.wrongAnswer) ? .wrongAnswer : verdicts.first
      failure_rate = Double(tally.failed) / Double(max(1, table.runs(of: test), tally.failed))
      seeds = tally.failingSeeds.map(RunReport.seedText)
      message = test.message.flatMap { $0.isEmpty ? nil : $0 }
      skip_reason = tally.skipReason
      signatures = test.findings.isEmpty ? nil : test.findings.map(\.example.signature)
      (known, replay) = (test.isKnown, table.replay(of: test))
      cause = test.cause.map(CauseReport.init)
    }
  }

  /// The tests of a scenario that runners have counted and not named, as the extremes of one run.
  struct Unnamed: Encodable {
    let scenario: String
    let passed: SuiteTally.Extremes
    let failed: SuiteTally.Extremes
    let skipped: SuiteTally.Extremes

    /// Describes the remainder of a table; nil if every test has a name.
    init?(in table: TestTable) {
      guard table.unnamed != nil, let suite = table.suite else { return nil }
      scenario = table.scenario
      (passed, failed, skipped) = (suite.unnamedPassed, suite.unnamedFailed, suite.unnamedSkipped)
    }
  }
}

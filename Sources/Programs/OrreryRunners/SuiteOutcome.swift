import Determinism
package import ProtocolKit
import Text

/// One outcome for each test in one run of a test program, from its log and its JUnit reports.
///
/// A pass needs evidence: the runner has named the test as passed, or its totals count it as passed. Whatever the
/// totals have beyond the named tests becomes a result without a name.
package struct SuiteOutcome {
  /// The named tests in the order of their names, and then one nameless result per outcome for the tests only counted.
  package private(set) var tests: [TestResult] = []
  /// The failed tests, each to be reported as a separate bug.
  ///
  /// They are in alphabetical order, which is the same if tests run in parallel.
  package private(set) var failures: [TestResults.Failure] = []
  /// Whether the log or a report has told how many tests there were, even if that is none.
  package let isCounted: Bool
  /// Whether the runner's totals count a failure; without totals, whether a JUnit report does.
  package let countsFailure: Bool
  /// Whether the log has, outside any test's output, a phrase that excuses a failure, such as that Docker is missing.
  ///
  /// That happens when the setup of a whole package has failed.
  package let hasGeneralExcuse: Bool
  package let log: TestResults

  /// Reconciles a log with the reports of the same run.
  ///
  /// A test whose own failure contains one of `excuses` is undecided, and not failed.
  package init(of log: TestResults, reports: [JUnitReader] = [], excuses: [String] = []) {
    self.log = log
    let reported: [TestResult] = reports.flatMap { $0.tests(excusing: excuses) }.combinedByName
    let mentions: (tests: [TestID], isGeneral: Bool) = log.failedTests(mentioning: excuses)
    var logged: [TestResults.Outcome] = log.outcomes
    let excused: SortedMap<TestID, Bool> = SortedMap(setOf: mentions.tests)
    for index in logged.indices where excused.contains(key: logged[index].id) {
      logged[index].result.status = .undecided
    }
    let totals: TestCount? = log.count
    isCounted = totals != nil || !reports.isEmpty || !logged.isEmpty
    countsFailure = totals.map { $0.failed > 0 } ?? reported.contains { $0.status == .failed }
    hasGeneralExcuse = mentions.isGeneral
    let entries: [Entry] = Self.entries(of: logged, and: reported, totals: totals ?? TestCount())
    tests = entries.map(\.result)
    describeFailures(among: entries)
    tests = tests.combinedByName
    if let totals { tests += remainders(of: totals) }
  }

  /// How many tests ran and were skipped, by the runner's totals if it has printed any; nil if nothing tells.
  package var count: TestCount? {
    guard isCounted else { return nil }
    let named: [TestResult.Status] = tests.filter { !$0.name.isEmpty }.map(\.status)
    let hasReports: Bool = tests.contains { $0.isFromReport == true }
    guard let totals = log.count else { return TestCount(of: named) }
    // A log also names the tests that only group others, which pass even if all of those are skipped.
    return hasReports ? TestCount.fuller(of: [totals, TestCount(of: named)]) : totals
  }

  /// The reason that most of the skipped tests have given; nil if none has given one.
  package var skipReason: String? {
    tests.filter { $0.status == .skipped }.map(\.message).commonest ?? log.skipReason
  }

  /// Whether some test, named or not, has an outcome.
  package func has(_ status: TestResult.Status) -> Bool { tests.contains { $0.status == status } }

  /// Replaces each failure by what a judge makes of it; a test for which that is nil counts as skipped.
  package mutating func reconsider(by judge: (FailedTest) -> FailedTest?) {
    var excused: [TestName] = []
    failures = failures.compactMap { failure in
      var failure: TestResults.Failure = failure
      guard let test = judge(failure.test) else {
        excused.append(failure.test.reportName ?? failure.test.logName)
        return nil
      }
      failure.test = test
      return failure
    }
    let names: SortedMap<TestName, Bool> = SortedMap(setOf: excused)
    for index in tests.indices where names.contains(key: tests[index].id) {
      tests[index].status = .skipped
    }
  }

  /// Fails a test that its runner has passed.
  package mutating func reject(_ test: FailedTest) {
    failures.append(TestResults.Failure(test: test, assertion: nil, span: nil))
    for index in tests.indices where test.isSubject(of: tests[index]) {
      (tests[index].status, tests[index].message) = (.failed, test.message ?? "")
    }
  }

  /// Makes the tests' sources relative to the folder in which the command starts, and forgets those outside it.
  package mutating func relateSources(to folder: String) {
    for index in tests.indices {
      guard let source = tests[index].source else { continue }
      let file: String? =
        source.file.hasPrefix("/")
        ? source.file.following(folder + "/") : source.file.following("./") ?? source.file
      tests[index].source = file.map { SourceLine(source.line, of: $0) }
    }
  }

  /// Marks the failures if the runner, which was started by `command`, has stopped because of them.
  package mutating func noteStop(of command: [String]) {
    let count: Int = tests.total(where: \.isFailure)
    guard count > 0, log.stopsAfter(failures: count, under: command) else { return }
    for index in tests.indices where tests[index].status.isFailure {
      tests[index].hasStoppedRunner = true
    }
  }

  /// Leaves every failed or unfinished test undecided, but for those whose failure `isProven`.
  package mutating func leaveFailuresUndecided(unless isProven: (FailedTest) -> Bool) {
    failures.removeAll { !isProven($0.test) }
    for index in tests.indices where tests[index].status.isFailure {
      if !failures.contains(where: { $0.test.isSubject(of: tests[index]) }) {
        tests[index].status = .undecided
      }
    }
  }

  /// A test's result, with the ID that the test has in the log; the ID is nil if only a JUnit report names the test.
  private struct Entry {
    var result: TestResult
    var id: TestID?
  }

  /// Joins what the log and the reports say about the same test, which keeps the name from its report.
  private static func entries(
    of logged: [TestResults.Outcome], and reported: [TestResult], totals: TestCount
  ) -> [Entry] {
    var entries: [Entry] = reported.map { Entry(result: $0) }
    var unlinked: [Entry] = []
    for (outcome, link) in zip(
      logged, ReportMatching.links(from: logged.map(\.result), to: reported))
    {
      guard let link else {
        unlinked.append(Entry(result: outcome.result, id: outcome.id))
        continue
      }
      let both: [TestResult.Status] = [outcome.result.status, reported[link].status]
      // Either source may show the failed attempt alone, or the failure without its excuse.
      entries[link].result.status =
        [.passedOnRetry, .undecided].first(where: both.contains) ?? both[0].combined(with: both[1])
      entries[link].result.logName = outcome.result.id
      entries[link].result.position = outcome.result.position
      entries[link].result.source = outcome.result.source ?? reported[link].source
      entries[link].result.duration = outcome.result.duration
      entries[link].id = outcome.id
      if reported[link].message.isEmpty { entries[link].result.message = outcome.result.message }
    }
    // A test that only the log names may be a case of a report under another spelling. So it counts only if the
    // log has more tests with its outcome than the reports have, as when a second runner has written no report.
    let passed: Int = totals.ran - totals.failed - totals.retried
    let kinds: [(count: Int, includes: (TestResult.Status) -> Bool)] = [
      (passed, { $0 == .passed }), (totals.skipped, { $0 == .skipped }),
      (totals.failed + totals.retried, { [.failed, .passedOnRetry, .undecided].contains($0) }),
    ]
    var own: [Entry] = unlinked.filter { $0.result.status == .unfinished }
    for kind in kinds {
      let candidates: [Entry] = unlinked.filter { kind.includes($0.result.status) }
      let inLog: Int = max(kind.count, logged.count { kind.includes($0.result.status) })
      if inLog - reported.count(where: { kind.includes($0.status) }) >= candidates.count {
        own += candidates
      }
    }
    return entries + own
  }

  /// Builds the list of failures, and copies each one's message to its test's result if that has none.
  ///
  /// `tests` must still hold the results of `entries`, in the same order.
  private mutating func describeFailures(among entries: [Entry]) {
    let failing: [Int] = entries.indices.filter { entries[$0].result.status.isFailure }
    let inLog: [(id: TestID, index: Int)] =
      failing.compactMap { index in entries[index].id.map { ($0, index) } }.sorted { $0.id < $1.id }
    let all: [Int] = inLog.map(\.index) + failing.filter { entries[$0].id == nil }
    guard !all.isEmpty else { return }
    var search: TestResults.FailureSearch = TestResults.FailureSearch(in: log)
    var symptoms: SortedMap<String, Bool> = SortedMap()
    for index in all {
      var failure: TestResults.Failure =
        entries[index].id.map { log.failure(of: $0, by: &search) }
        ?? TestResults.Failure(of: tests[index])
      failure.adopt(tests[index])
      // A name can spell out another test's name and error, which would give both one signature.
      let test: FailedTest = failure.test
      if test.qualifier == nil, symptoms.contains(key: test.symptom) {
        failure.test.qualifier = String(test.occurrence)
      }
      if tests[index].message.isEmpty { tests[index].message = failure.test.message ?? "" }
      symptoms[failure.test.symptom] = true
      failures.append(failure)
    }
  }

  /// The tests that the runner's totals count and no log or report names, as one nameless result per outcome.
  private func remainders(of totals: TestCount) -> [TestResult] {
    let named: TestCount = TestCount(of: tests.map(\.status))
    // The sources may differ on whether a failed test was retried, so failures of all kinds are compared together.
    let namedFailures: Int = tests.total { $0.isFailure || $0 == .undecided }
    let failures: Int = max(0, totals.failed + totals.retried - namedFailures)
    let retried: Int = min(failures, max(0, totals.retried - named.retried))
    let counts: [(status: TestResult.Status, count: Int)] = [
      (.passed, totals.ran - named.ran - failures), (.failed, failures - retried),
      (.passedOnRetry, retried), (.skipped, totals.skipped - named.skipped),
    ]
    return counts.filter { $0.count > 0 }.map { status, count in
      let reason: String? = status == .skipped ? log.skipReason : nil
      var result: TestResult = TestResult("", status: status, message: reason ?? "")
      result.unnamedCount = count
      return result
    }
  }
}

extension TestResults.Failure {
  /// Creates the failure of a test that only a JUnit report names.
  fileprivate init(of result: TestResult) {
    self.init(test: FailedTest(result.id.dotted), assertion: nil, span: nil)
  }

  /// Takes the outcome from a test's final result, and its name and message if that comes from a JUnit report.
  fileprivate mutating func adopt(_ result: TestResult) {
    test.status = result.status
    if result.isFromReport == true { test.reportName = result.id }
    if test.message == nil, !result.message.isEmpty { test.message = result.message }
    test.error = test.error ?? test.message.flatMap(TestAssertion.error(in:))
    // Without an error of its own, the signature would stand for every failure of the test.
    if result.status == .unfinished, test.error == nil { test.error = FailedTest.unfinishedError }
  }
}

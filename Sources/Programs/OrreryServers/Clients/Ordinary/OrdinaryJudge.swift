import Determinism
import OrreryRunners
import ProtocolKit
import Text

/// Decides which failures of ordinary tests are findings: wrong answers under faults, and any failure after the heal.
struct OrdinaryJudge {
  /// The statuses that tests expect; beside one of them, a 500 in a message is a status too.
  private static let expectedStatuses: [Substring] = [
    "200", "201", "202", "204", "302", "303", "307", "400", "401", "403", "404", "409", "422",
  ]

  private let suite: TestEpisodes
  /// The failures of the first pass that faults account for, each with the words that the summary shows.
  private var excused: [(test: FailedTest, words: String)] = []
  /// The tests whose failures in the first pass are findings.
  private var failed: [TestName] = []
  /// Whether there were more failures under faults than a run tells apart.
  private(set) var hasUnjudgedFailures: Bool = false

  init(of suite: TestEpisodes) { self.suite = suite }

  /// Leaves only the findings in the outcome of a pass; `hasHung` says that the runner had to be killed.
  mutating func judge(_ outcome: inout SuiteOutcome, hasHung: Bool) {
    guard !suite.isOver else { return judge(afterHeal: &outcome) }
    suite.endTest()
    let all: [FailedTest] = outcome.failures.map(\.test)
    let interrupted: [Int] = all.filter(isError).compactMap(episode)
    let isExpected = { [self] (test: FailedTest) -> Bool in
      let index: Int = episode(of: test) ?? suite.episodes.count - 1
      // A test that an error has interrupted may leave its data to the next one.
      return suite.episodes[index].followsFault && !(hasHung && test.status == .unfinished)
        && (isError(test) || suite.episodes[index].hasWaitedInVain
          || interrupted.contains(index - 1))
    }
    outcome.reconsider { test in
      let own: TestEpisodes.Episode = suite.episodes[episode(of: test) ?? suite.episodes.count - 1]
      let subtests: [FailedTest] = all.filter {
        test.hasFailedSubtest && $0.name.hasPrefix(test.name + "/")
      }
      if !suite.options.isStrict, test.furtherTests != nil, own.followsFault {
        hasUnjudgedFailures = true
        return nil
      }
      if !suite.options.isStrict,
        isExpected(test) || !subtests.isEmpty && subtests.allSatisfy(isExpected)
      {
        excused.append(
          (test, "\(test.message ?? test.course), under \(own.fault ?? "an earlier fault")"))
        return nil
      }
      var test: FailedTest = test
      if own.followsFault, !isExpected(test), test.status != .unfinished {
        test.verdict = .wrongAnswer
      }
      failed.append(test.logName)
      return test
    }
  }

  private func judge(afterHeal outcome: inout SuiteOutcome) {
    outcome.reconsider { test in
      guard !failed.contains(test.logName), !suite.options.unrepeatable.contains(test.logName.name)
      else {
        return nil
      }
      var test: FailedTest = test
      test.verdict = .afterHeal
      return test
    }
  }

  /// Whether faults account for a failure of a command that names no test, given the last error that it logged.
  func excuses(lastError: String?) -> Bool {
    guard let lastError, !suite.isOver, !suite.options.isStrict, let own = suite.episodes.last
    else { return false }
    return own.followsFault
      && (own.hasServerError || FailureKind(of: String(lastError.drop { $0 == "\"" })) == .error)
  }

  /// Adds to a test's result the fault that it has met, and its expected error.
  func annotate(_ result: inout TestResult) {
    let name: String = (result.logName ?? result.id).selectable.name
    result.fault =
      name.isEmpty ? nil : suite.episodes.first { $0.name == name && $0.fault != nil }?.fault
    result.expectedError = excused.first { $0.test.isSubject(of: result) }?.words
    if result.expectedError != nil, result.status == .skipped {
      result.message = "it had an expected error"
    }
  }

  private func episode(of test: FailedTest) -> Int? {
    let name: String = test.logName.selectable.name
    return suite.episodes.lastIndex { $0.name == name || $0.name == test.name }
  }

  /// Whether a test has been told of a failure, as opposed to being given a wrong answer.
  private func isError(_ test: FailedTest) -> Bool {
    if test.fixturePhase != nil || test.status == .unfinished { return true }
    let message: String = test.message ?? ""
    let numbers: [Substring] = message.split { !$0.isNumber }
    // Tests that run in parallel see each other's replies, and a runner that announces none has a single episode.
    let isToldStatus: Bool =
      episode(of: test).map { suite.episodes[$0].hasServerError } ?? !suite.serverErrors.isEmpty
      || numbers.contains { suite.serverErrors.contains(String($0)) }
        && numbers.contains(where: Self.expectedStatuses.contains)
    return isToldStatus || FailureKind(of: message) == .error
  }
}

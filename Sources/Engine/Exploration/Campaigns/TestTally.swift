import Determinism
package import ProtocolKit

/// How one test of a test program fared in the judged runs of a scenario; it does not depend on their order.
///
/// The tally without a name sums the tests that runners have only counted. Its optional counts are nil if they are
/// zero, and in the results of releases up to 0.5.0.
package struct TestTally: Codable, Hashable, Sendable {
  /// A run in which the test failed.
  package struct Failure: Codable, Hashable, Sendable {
    package let message: String
    package let seed: UInt64
    let ordinal: UInt64
  }

  /// The seeds of so many failing runs are kept, which is enough to compare some, and bounds the size of results.
  private static let mostFailures: Int = 10

  package let group: String
  package let name: String
  package private(set) var passed: Int
  /// The number of runs that count against the test, including those of `retried` and `unfinished`.
  package private(set) var failed: Int
  /// The first run in which it failed.
  package private(set) var failure: Failure?
  /// The next runs in which it failed, without their messages.
  private var laterFailures: [Failure]?
  private var retried: Int?
  private var unfinished: Int?
  private var skipped: Int?
  private var undecided: Int?
  /// The number of runs in which the test met a stall.
  package private(set) var stalled: Int?
  /// The number of runs in which a fault hit while the test ran; only counted for ordinary tests.
  package private(set) var faulted: Int?
  /// The number of runs in which it had an error that faults account for.
  package private(set) var expected: Int?
  /// The first such error, with its fault.
  package private(set) var expectedError: Failure?
  /// The first warning about its traffic under a fault.
  package private(set) var warning: Failure?
  /// The number of focused runs that have left the test out, which are not among those that skipped it.
  package private(set) var leftOut: Int?
  /// Why the test was skipped; of several reasons, the first in alphabetical order.
  package private(set) var skipReason: String?
  /// Whether the name comes from a JUnit report.
  package private(set) var isFromReport: Bool?
  /// For a test from a JUnit report, its name in the log.
  package private(set) var logName: TestName?
  /// Where the test is defined; nil if its runner does not say.
  package private(set) var source: SourceLine?
  /// The virtual nanoseconds of its shortest run, which stalls have stretched least; nil if no run has measured it.
  package private(set) var duration: Int64?

  init(_ result: TestResult, seed: UInt64, ordinal: UInt64) {
    let count = { (status: TestResult.Status) in result.status == status ? result.count : nil }
    (group, name) = (result.group, result.name)
    (passed, failed) = (count(.passed) ?? 0, result.status.isFailure ? result.count : 0)
    (retried, unfinished) = (count(.passedOnRetry), count(.unfinished))
    leftOut = result.isLeftOut == true ? 1 : nil
    (skipped, undecided) = (leftOut == nil ? count(.skipped) : nil, count(.undecided))
    failure = failed > 0 ? Failure(message: result.message, seed: seed, ordinal: ordinal) : nil
    skipReason = skipped == nil || result.message.isEmpty ? nil : result.message
    (isFromReport, logName) = (result.isFromReport, result.logName)
    (source, duration) = (result.source, result.status == .skipped ? nil : result.duration)
    stalled = result.hasMetStall == true ? 1 : nil
    (faulted, expected) = (result.fault.map { _ in 1 }, result.expectedError.map { _ in 1 })
    expectedError = result.expectedError.map { Failure(message: $0, seed: seed, ordinal: ordinal) }
    warning = result.warning.map { Failure(message: $0, seed: seed, ordinal: ordinal) }
  }

  package var id: TestName { TestName(name, in: group) }

  /// The seeds of the first runs in which the test failed.
  package var failingSeeds: [UInt64] { failures.map(\.seed) }

  private var failures: [Failure] { (failure.map { [$0] } ?? []) + (laterFailures ?? []) }

  /// The number of runs in which the test had an outcome.
  package func runs(with status: TestResult.Status) -> Int {
    switch status {
    case .passed: passed
    case .failed: max(0, failed - runs(with: .passedOnRetry) - runs(with: .unfinished))
    case .passedOnRetry: min(failed, max(0, retried ?? 0))
    case .unfinished: min(failed, max(0, unfinished ?? 0))
    case .skipped: skipped ?? 0
    case .undecided: undecided ?? 0
    }
  }

  /// Whether a finding is a failure of this test, or a hang in it.
  package func isSubject(of finding: Finding) -> Bool {
    let own: [TestName] = [id] + (logName.map { [$0] } ?? [])
    if finding.subject?.interruptedTests?.contains(where: own.contains) == true { return true }
    guard let test = finding.subject?.test else { return false }
    if let reported = test.reportName { return reported == id }
    if own.contains(test.logName) { return true }
    guard let innermostGroup = group.split(separator: ".").last else {
      return test.fullName == name
    }
    // A finding of an earlier release has no suite, and a name that may include its file or class.
    guard test.suite == nil else { return false }
    let parts: [Substring] = test.name.split { " .:/()".contains($0) }
    let hasName: Bool = [" ", ".", "::"].contains { " \(test.name) ".contains("\($0)\(name) ") }
    return test.fullName == name && logName == nil || hasName && parts.contains(innermostGroup)
  }

  /// Takes in the runs of another tally of the same test.
  package mutating func merge(_ other: TestTally) {
    let sum = { (left: Int?, right: Int?) -> Int? in left?.saturatingSum(with: right ?? 0) ?? right
    }
    passed = passed.saturatingSum(with: other.passed)
    failed = failed.saturatingSum(with: other.failed)
    (retried, unfinished) = (sum(retried, other.retried), sum(unfinished, other.unfinished))
    (skipped, undecided) = (sum(skipped, other.skipped), sum(undecided, other.undecided))
    (stalled, leftOut) = (sum(stalled, other.stalled), sum(leftOut, other.leftOut))
    (faulted, expected) = (sum(faulted, other.faulted), sum(expected, other.expected))
    expectedError = [expectedError, other.expectedError].compactMap(\.self)
      .min { $0.ordinal < $1.ordinal }
    warning = [warning, other.warning].compactMap(\.self).min { $0.ordinal < $1.ordinal }
    skipReason = [skipReason, other.skipReason].compactMap(\.self).min()
    logName = [logName, other.logName].compactMap(\.self).min()
    source = [source, other.source].compactMap(\.self).min()
    duration = [duration, other.duration].compactMap(\.self).min()
    isFromReport = isFromReport ?? other.isFromReport
    guard other.failure != nil else { return }
    let all: [Failure] = (failures + other.failures).sorted { $0.ordinal < $1.ordinal }
    let later: [Failure] = zip(all, all.dropFirst()).filter { $0.ordinal != $1.ordinal }
      .prefix(Self.mostFailures - 1).map {
        Failure(message: "", seed: $1.seed, ordinal: $1.ordinal)
      }
    (failure, laterFailures) = (all.first, later.isEmpty ? nil : later)
  }

  /// One tally for each test, in the order of their names.
  static func merged(_ tallies: [TestTally]) -> [TestTally] {
    tallies.sorted { $0.id < $1.id }.reduce(into: []) { all, tally in
      if all.last?.id == tally.id { all[all.count - 1].merge(tally) } else { all.append(tally) }
    }
  }
}

/// The extremes of the numbers of tests in the judged runs of a scenario; it does not depend on their order.
///
/// They bound what can be said about the tests that runners have counted and not named.
package struct SuiteTally: Codable, Hashable, Sendable {
  /// The least and the greatest number of tests of some kind in one run.
  package struct Extremes: Codable, Hashable, Sendable {
    package let least: Int
    package let most: Int

    fileprivate func including(_ other: Extremes) -> Extremes {
      Extremes(least: min(least, other.least), most: max(most, other.most))
    }
  }

  /// What the runs that were to run every test show about a runner that stops at a failure.
  private struct WholeRuns: Codable, Hashable, Sendable {
    var tests: Extremes
    var failed: Extremes
    /// Whether the runner's log or command says in each of them that it stopped.
    var areStopped: Bool

    /// A runner that does not say so gives itself away if equally many failures end runs of different lengths.
    var alwaysStop: Bool {
      areStopped || failed.least > 0 && failed.least == failed.most && tests.least < tests.most
    }

    func merged(with other: WholeRuns?) -> WholeRuns {
      guard let other else { return self }
      return WholeRuns(
        tests: tests.including(other.tests), failed: failed.including(other.failed),
        areStopped: areStopped && other.areStopped)
    }
  }

  /// The number of runs that have reported tests.
  package private(set) var runs: Int = 1
  /// The tests that passed, with or without names.
  package private(set) var passed: Extremes
  /// The tests that had any outcome but a skip, with or without names.
  package private(set) var attempted: Extremes
  package private(set) var unnamedPassed: Extremes
  package private(set) var unnamedFailed: Extremes
  package private(set) var unnamedSkipped: Extremes
  /// The number of runs with a failure that has no name.
  package private(set) var runsWithUnnamedFailure: Int
  /// How many of the runs were undecided, because of some undecided tests or because all tests were skipped.
  package private(set) var undecidedRuns: Int
  /// The extremes of a checksum of the order in which a run's log names the tests; nil in older results.
  private var order: Extremes?

  /// Nil if every run was focused, and in older results.
  private var whole: WholeRuns?

  /// Whether no run has come to the end of the suite, because the runner stops at a failure.
  package var alwaysStopsAtFailure: Bool { whole?.alwaysStop == true }

  /// Whether the tests did not come in the same order in all runs.
  package var hasSeveralOrders: Bool { order?.least != order?.most }

  /// Creates the tally of one run; nil if the run is undecided for a reason that casts doubt on all of its tests.
  init?(of results: [TestResult], isUndecided: Bool) {
    let statuses: [TestResult.Status] = results.map(\.status)
    let isExplained: Bool = statuses.contains(.undecided) || statuses.allSatisfy { $0 == .skipped }
    guard !isUndecided || isExplained && !statuses.contains(where: \.isFailure) else { return nil }
    undecidedRuns = isUndecided ? 1 : 0
    let unnamed: [TestResult] = results.filter(\.name.isEmpty)
    let exactly = { (count: Int) in Extremes(least: count, most: count) }
    passed = exactly(results.total { $0 == .passed })
    attempted = exactly(results.total { $0 != .skipped })
    unnamedPassed = exactly(unnamed.total { $0 == .passed })
    unnamedFailed = exactly(unnamed.total(where: \.isFailure))
    unnamedSkipped = exactly(unnamed.total { $0 == .skipped })
    runsWithUnnamedFailure = unnamedFailed.most > 0 ? 1 : 0
    var digest: Digest = Digest()
    for result in results.inOrderOfLog { digest.absorb(result.id.dotted) }
    // JSON readers keep 32 bits exactly.
    order = results.contains { $0.isLeftOut == true } ? nil : exactly(Int(digest.value >> 32))
    guard order != nil else { return }
    whole = WholeRuns(
      tests: exactly(results.total { _ in true }),
      failed: exactly(results.total(where: \.isFailure)),
      areStopped: results.contains { $0.hasStoppedRunner == true })
  }

  /// Returns the tally of both sets of runs.
  func merged(with other: SuiteTally?) -> SuiteTally {
    guard var both = other else { return self }
    both.runs = runs.saturatingSum(with: both.runs)
    both.undecidedRuns = undecidedRuns.saturatingSum(with: both.undecidedRuns)
    both.order = both.order.flatMap { order?.including($0) } ?? order ?? both.order
    both.whole = whole?.merged(with: both.whole) ?? both.whole
    both.passed = passed.including(both.passed)
    both.attempted = attempted.including(both.attempted)
    both.unnamedPassed = unnamedPassed.including(both.unnamedPassed)
    both.unnamedFailed = unnamedFailed.including(both.unnamedFailed)
    both.unnamedSkipped = unnamedSkipped.including(both.unnamedSkipped)
    both.runsWithUnnamedFailure = runsWithUnnamedFailure.saturatingSum(
      with: both.runsWithUnnamedFailure)
    return both
  }
}

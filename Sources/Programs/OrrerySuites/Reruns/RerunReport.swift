import Determinism
package import Exploration
package import OrreryCapture
import OrreryRunners
import ProtocolKit
package import Supervisor

/// What a changed run has shown, as a worker process sends it back.
package struct RerunReport: Codable, Sendable {
  /// A stall as it has occurred; `CapturedStall` explains the fields.
  struct Stall: Codable, Sendable {
    let key: UInt64
    let length: Nanoseconds
    var start: Nanoseconds = .zero
    var isTick: Bool = false
    var test: String?
    /// Where the thread was held, in words; only the run's longest stall has it, since that reads the executable.
    var place: String?
  }

  struct Test: Codable, Sendable {
    /// Its name in the log, by which it can be selected.
    let name: TestName
    /// Its name in the results.
    let id: TestName
    let status: TestResult.Status
    /// The fault that has hit it, in words.
    var fault: String?
    /// If it has failed, the tests that ran at the same time, the likeliest culprit first.
    var rivals: [Rivalry.Rival] = []
  }

  /// What a test that can be selected has done in all of its laps.
  struct Laps: Codable, Sendable {
    /// How many it has begun.
    var count: Int = 0
    /// The real time of all, and that of the longest.
    var realTime: Duration = .zero
    var longest: Duration = .zero
    /// Whether it has met rivals, timers, sockets or random bytes.
    var meetsChance: Bool = false

    /// What one more would take; the longest is left out, since it has warmed the runner up or shut it down.
    var cost: Duration { count > 1 ? (realTime - longest) / (count - 1) : realTime }
  }

  /// The report of a run whose process has ended early.
  package static let undecided: RerunReport = RerunReport(isUndecided: true)

  /// The signatures of its findings.
  var signatures: [String] = []
  var isUndecided: Bool = false
  /// Whether a test may have failed or been left out without a finding of its own, as after a crash.
  var mayHideFailures: Bool = false
  /// The tests in the order in which they began.
  var tests: [Test] = []
  /// The stalls in the order in which they began.
  var stalls: [Stall] = []
  /// The laps by the names of their tests; empty in a run without any.
  var laps: [String: Laps] = [:]
  /// The findings of a run with laps, which no run of the campaign has.
  var findings: [Finding] = []

  /// The tests that a fault has hit, each with that fault in words; Go's subtests share the fault of their parent.
  var faults: [(test: String, fault: String)] {
    var known: Set<String> = []
    return tests.compactMap { test in test.fault.map { (test.name.selectable.name, $0) } }
      .filter { known.insert($0.0).inserted }
  }

  /// The tests that can be selected, each once, in the order of the run.
  var units: [TestName] {
    var seen: Set<TestName> = []
    return tests.map(\.name.selectable).filter { seen.insert($0).inserted }
  }

  func test(of failure: SuiteFailure) -> Test? {
    let names: [TestName] = failure.names
    return tests.first { names.contains($0.name) || names.contains($0.id) }
  }

  /// What the run says about a failure; what became of the failed test counts before the verdict of the whole run.
  func answer(about failure: SuiteFailure) -> RerunAnswer {
    if signatures.contains(failure.signature) { return .sameFailure }
    let (names, own): ([TestName], Test?) = (failure.names, test(of: failure))
    if own?.status == .passed { return .passed }
    if isUndecided || mayHideFailures || own?.status == .undecided { return .undecided }
    guard !signatures.isEmpty else { return .passed }
    // A runner that names its passes and not this test has stopped at an earlier failure.
    let isUnreached: Bool =
      own == nil && !names.isEmpty
      && !tests.contains { $0.status == .passed && $0.name.name.isEmpty }
      && tests.contains { $0.status == .passed }
    return isUnreached ? .undecided : .otherFailure
  }
}

extension RerunReport {
  /// Adds what only a run with laps reports.
  package mutating func noteLaps(_ uses: [TestUse], in outcome: Outcome) {
    findings = outcome.findings
    for use in uses {
      guard let name = use.name, case let unit = TestName(name).selectable.name else { continue }
      var sum: Laps = laps[unit] ?? Laps()
      if use.isStart, name == unit { sum.count += 1 }
      (sum.realTime, sum.longest) = (sum.realTime + use.realTime, max(sum.longest, use.realTime))
      sum.meetsChance = sum.meetsChance || use.dependsOnSchedule
      laps[unit] = sum
    }
  }

  package init(_ outcome: Outcome, capture: RunCapture) {
    let captured: [CapturedStall] = capture.stalls
    signatures = outcome.findings.map(\.signature)
    isUndecided = outcome.verdict == .unknown
    mayHideFailures = outcome.findings.contains(where: \.mayHideFailures)
    tests = outcome.testResults.inOrderOfLog.map {
      Test(name: $0.logName ?? $0.id, id: $0.id, status: $0.status, fault: $0.fault)
    }
    let failed: [Int] = tests.indices.filter { tests[$0].status.isFailure }
    if !failed.isEmpty, !capture.actors.isEmpty {
      let rivalry: Rivalry = Rivalry(of: units, among: capture.actors)
      for index in failed { tests[index].rivals = rivalry.rivals(of: tests[index].name.selectable) }
    }
    stalls = captured.map {
      Stall(
        key: $0.key, length: Nanoseconds($0.length), start: Nanoseconds($0.start),
        isTick: $0.isTick, test: $0.test)
    }
    let held: [Int] = captured.indices.filter { !captured[$0].isTick }
    guard let index = held.max(by: { captured[$0].length < captured[$1].length }) else { return }
    stalls[index].place = captured[index].placeInOwnCode
  }
}

extension CapturedStall {
  /// Where the thread was held, in words that name no function of a test runner or a standard library.
  fileprivate var placeInOwnCode: String {
    if isOfNode || function.map(CapturedActor.isOwn) == true { return place() }
    let held: String = function == nil ? "in \(actor) \(place())" : "in \(actor)"
    return held + (nextPlace.map { ", before it comes to " + $0() } ?? "")
  }
}

extension Finding {
  /// Whether the finding stands for an end of the run that may have come before some.
  fileprivate var mayHideFailures: Bool {
    guard let test = subject?.test else { return subject?.programEnd?.exitCode == nil }
    return test.status == .unfinished
  }
}

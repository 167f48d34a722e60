import Determinism
import Exploration
import OrreryRunners
import ProtocolKit
import Supervisor
import Testing

@testable import OrrerySuites

/// A suite that runs nothing: a cheap test, a dear one, and one whose laps a closure decides.
private final class FakeLaps: RerunPool, SuiteCommand {
  static let (cheap, dear, victim) = (TestName("cheap"), TestName("dear"), TestName("victim"))

  let width: Int = 1
  let faults: SuiteFaults = .none
  let hasServers: Bool = false
  let reseedsAtEveryChange: Bool = false
  private(set) var spent: Duration = .zero
  /// Gets the run, the lap's number, and how many laps came before it in its process.
  private let fails: (ChangedRun, Int, Int) -> Bool

  init(failing fails: @escaping (ChangedRun, Int, Int) -> Bool) { self.fails = fails }

  func canSelect(under order: RunOrder) -> Bool { true }

  func nativeCommand(running tests: [TestName], with varied: [Variation], of machine: VariedMachine)
    -> String?
  { nil }

  func make(_ runs: [ChangedRun]) -> [RerunReport]? { runs.map(report) }

  func search(seed: UInt64) throws -> LapResults {
    let lab = CauseLab(
      reruns: Reruns(on: self), draws: try #require(FakeSuite.draws), runs: 8, command: self)
    var search = LapSearch(
      of: [Self.cheap, Self.dear, Self.victim], areAll: true, after: seed, in: lab)
    let time = LapSearch.Time(wholeRun: .seconds(1), isEndless: false) {
      max(.zero, .seconds(20) - self.spent)
    }
    var all = LapResults()
    search.run(within: time) {
      (all.tallies, all.findings) = (all.tallies + $0.tallies, all.findings + $0.findings)
    }
    return all
  }

  private func report(of run: ChangedRun) -> RerunReport {
    var report = RerunReport()
    let laps = run.choice.laps ?? 1...1
    for test in [Self.cheap, Self.dear, Self.victim]
    where run.choice.tests.isEmpty || run.choice.tests.contains(test.selector) {
      let failing = laps.first { test == Self.victim && fails(run, $0, $0 - laps.lowerBound) }
      let count = (failing ?? laps.upperBound) - laps.lowerBound + 1
      let each: Duration = test == Self.dear ? .milliseconds(500) : .milliseconds(1)
      spent += each * count
      report.laps[test.name] = .init(count: count, realTime: each * count, longest: each)
      report.tests.append(.init(name: test, id: test, status: failing == nil ? .passed : .failed))
      guard failing != nil else { continue }
      var subject = FindingSubject()
      (subject.test, subject.symptom) = (FailedTest(test.name), "failed")
      report.findings = [Finding(ofControlRun: subject, in: "s")]
      report.signatures = report.findings.map(\.signature)
    }
    return report
  }
}

struct LapSearchTests {
  /// Whether a draw that depends on a run's random bytes fails, which one in a hundred does.
  private static func isUnlucky(_ run: ChangedRun, _ number: Int) -> Bool {
    let seed = run.choice.varied.contains(.randomBytes) ? run.seed : 0
    return Randomness(seed: seed).draw(.swarm, UInt64(number)).below(100) == 7
  }

  @Test func `the time goes to the cheap tests`() throws {
    let suite = FakeLaps { _, _, _ in false }
    let results = try suite.search(seed: 1)
    #expect(results.tallies.map(\.passed) == [1_000, 2, 1_000])
    #expect(results.findings.isEmpty && suite.spent < .seconds(20))
  }

  @Test func `chance is found, whether it is keyed by the lap or comes from a generator`() throws {
    var (keyed, generated) = (0, 0)
    for seed in UInt64(1)...100 {
      let first = try FakeLaps { run, lap, _ in Self.isUnlucky(run, lap) }.search(seed: seed)
      if first.findings.map(\.cause.kinds) == [["random-bytes"]] { keyed += 1 }
      let second = try FakeLaps { run, _, used in Self.isUnlucky(run, used) }.search(seed: seed)
      if second.findings.first?.cause.kinds.first == "random-bytes" { generated += 1 }
    }
    #expect(keyed >= 90 && generated >= 90)
  }

  @Test(arguments: [1, 2, 19, 100])
  func `what piles up is never a finding, even if chance moves it a little`(limit: Int) throws {
    for seed in UInt64(1)...50 {
      let results = try FakeLaps { run, _, used in
        used >= limit + Int(run.seed % 3) * limit / 10
      }.search(seed: seed)
      #expect(results.findings.isEmpty)
      #expect(results.tallies.filter { $0.repetition != nil }.map(\.test) == [FakeLaps.victim])
    }
  }
}

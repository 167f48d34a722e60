import Determinism
package import Exploration
import OrreryBase
import OrreryRunners
package import ProtocolKit
import Supervisor

/// Gives each test as many draws as its cost allows, by repeating it in one process.
///
/// A run is one draw, and pays for the start of a machine and a runner; a lap pays only for the test. The search goes
/// in rounds of ever more laps. Each measures the tests anew, and the next keeps those that the time allows. Real time
/// thus decides which runs are made, but never what one of them shows: each is a `ChangedRun`, which a replay can name.
package struct LapSearch {
  /// The real time of a search, which its caller measures.
  package struct Time {
    /// What a run of all the tests takes.
    let wholeRun: Duration
    /// Whether the laps go on for as long as there is time.
    let isEndless: Bool
    let left: () -> Duration

    package init(wholeRun: Duration, isEndless: Bool, left: @escaping () -> Duration) {
      (self.wholeRun, self.isEndless, self.left) = (wholeRun, isEndless, left)
    }
  }

  /// The laps of each test in the rounds after the first, and how many runs share them, so that two workers can.
  private static let rounds: [(laps: Int, runs: Int)] = [(30, 1), (128, 1), (420, 2)]
  /// The laps of the first round, which measures all tests and finds those that cannot run twice.
  private static let firstLaps: Int = 2
  /// Fewer laps than these do not repay the start of a run.
  private static let fewestLaps: Int = 4
  /// A test that has met rivals, timers, sockets or random bytes may cost so many times more than one that has not.
  private static let weightOfChance: Int = 64
  /// The most tests that one run selects, whose names may have to fit in one argument of the runner.
  private static let mostSelected: Int = 500
  /// The most failures that are examined, each by up to a dozen runs and the search for its cause.
  private static let mostExamined: Int = 8
  /// The distance between the seeds of two runs, so that the shards of a campaign have different ones.
  private static let stride: UInt64 = 0x1_0001
  /// What a run with laps may draw; the rest is the same in all of its laps, and so is left to the usual runs.
  private static let variations: [Variation] =
    Variation.randomSources + [.speed, .timeOfDay, .processors, .ports]

  private let lab: CauseLab
  /// The tests that have not failed.
  private var candidates: [TestName]
  /// What each of those has cost in its last run.
  private var costs: [TestName: RerunReport.Laps] = [:]
  /// Whether a run without a selection has no other tests.
  private var hasAllTests: Bool
  private var seed: UInt64
  private var tallies: [TestName: LapTally] = [:]
  private var examined: Int = 0

  /// Prepares laps for some tests, by their names in the log; `areAll` says that the suite runs no others.
  package init(
    of tests: [TestName], areAll: Bool, after seed: UInt64, in lab: CauseLab
  ) {
    candidates = tests.map(\.selectable).withoutRepeats
    (hasAllTests, self.seed, self.lab) = (areAll, seed, lab)
  }

  /// Makes laps until each test has had about a thousand, or the time is over.
  ///
  /// `tell` gets each finding at once, and at last the tallies.
  package mutating func run(within time: Time, telling tell: (LapResults) -> Void) {
    let (half, each): (Duration, Duration) = (time.left() / 2, max(time.wholeRun, .milliseconds(1)))
    let first: Int = min(Self.firstLaps, Int(half / each))
    var goesOn: Bool = first > 0 && make(first, lapsOf: candidates, inRuns: 1, telling: tell)
    var later: ArraySlice<(laps: Int, runs: Int)> = Self.rounds[...]
    while goesOn, let round = later.popFirst() ?? (time.isEndless ? Self.rounds.last : nil) {
      // Half of the time is left for the cheapest tests.
      let share: Duration = time.left() / (later.isEmpty ? 1 : 2) / round.runs
      let (laps, tests): (Int, [TestName]) = affordable(round.laps, within: share)
      goesOn =
        laps >= Self.fewestLaps && make(laps, lapsOf: tests, inRuns: round.runs, telling: tell)
    }
    var results: LapResults = LapResults()
    results.tallies = tallies.values.sorted { $0.test < $1.test }
    tell(results)
  }

  /// The tests that can make some laps in a time, the most promising for its cost first; fewer laps if none can.
  private func affordable(_ laps: Int, within time: Duration) -> (laps: Int, tests: [TestName]) {
    let priced: [(test: TestName, cost: Duration, rank: Duration)] = candidates.compactMap { test in
      guard let sum = costs[test] else { return nil }
      let cost: Duration = max(sum.cost, .microseconds(1))
      return (test, cost, sum.meetsChance ? cost / Self.weightOfChance : cost)
    }.sorted { $0.rank < $1.rank }
    guard let cheapest = priced.map(\.cost).min() else { return (0, []) }
    let count: Int = min(laps, Int(time / cheapest))
    var left: Duration = time
    let chosen: [TestName] = priced.filter {
      guard $0.cost * count <= left else { return false }
      left -= $0.cost * count
      return true
    }.map(\.test)
    return (count, chosen)
  }

  /// Makes one round; returns false if no other should follow.
  private mutating func make(
    _ count: Int, lapsOf tests: [TestName], inRuns number: Int, telling tell: (LapResults) -> Void
  ) -> Bool {
    guard !tests.isEmpty else { return false }
    let isWhole: Bool = hasAllTests && tests.count == candidates.count
    let selected: [TestName] = isWhole ? tests : Array(tests.prefix(Self.mostSelected))
    let runs: [ChangedRun] = (0..<number).map { _ in
      nextRun().with {
        $0.choice.laps = 1...count
        if !isWhole { $0.choice.tests = selected.map(\.selector) }
      }
    }
    for (index, run) in runs.enumerated() {
      lab.reruns.beginSearch(allowing: .max)
      guard let report = lab.reruns.report(of: run, before: Array(runs[(index + 1)...])) else {
        return false
      }
      tally(report, of: count)
      let hasFailures: Bool = takeFailures(of: run, in: report, telling: tell)
      let hasRepeated: Bool = count == 1 || report.laps.values.contains { $0.count > 1 }
      guard hasFailures || hasRepeated && !report.isUndecided else { return false }
    }
    return true
  }

  private mutating func nextRun() -> ChangedRun {
    repeat { seed &+= Self.stride } while lab.draws.round(of: seed).isCalm
    var run: ChangedRun = ChangedRun(seed: seed, choice: lab.draws.variations.choice)
    run.choice.varied.removeAll { !Self.variations.contains($0) }
    run.choice.varied = lab.machine(of: run).drawn.map(\.variation)
    run.choice.allowsOverload = false
    return run
  }

  /// Counts only the laps that the supervisor has seen begin, since a runner may not have obeyed.
  private mutating func tally(_ report: RerunReport, of count: Int) {
    for test in report.tests where test.status == .passed && !test.id.name.isEmpty {
      let unit: TestName = test.name.selectable
      guard let laps = report.laps[unit.name], laps.count > 0 else { continue }
      costs[unit] = laps
      tallies[test.id, default: LapTally(of: test.id)].passed += min(count, laps.count)
    }
  }

  /// Finds out what the failures of a run mean, and gives their tests no more laps; returns whether there are any.
  private mutating func takeFailures(
    of run: ChangedRun, in report: RerunReport, telling tell: (LapResults) -> Void
  ) -> Bool {
    var failed: Set<TestName> = []
    let failures: [(failure: SuiteFailure, test: TestName)] = report.findings.compactMap {
      let failure: SuiteFailure = SuiteFailure($0, count: 1)
      guard let test = failure.unit, candidates.contains(test), failed.insert(test).inserted else {
        return nil
      }
      return (failure, test)
    }
    guard !failures.isEmpty else { return false }
    candidates.removeAll(where: failed.contains)
    hasAllTests = false
    let twice: RerunReport? = failures.count > 1 ? runningTwice(failures.map(\.test)) : nil
    for (failure, test) in failures {
      let id: TestName = report.tests.first { $0.name == test }?.id ?? test
      let isPlain: Bool = twice?.signatures.contains(failure.signature) == true
      switch isPlain ? .repetition(LapFailure.wordsOfTwoLaps) : examine(failure, of: test, in: run)
      {
      case .flaky(let finding, let cause):
        var results: LapResults = LapResults()
        results.findings = [(finding, cause)]
        tell(results)
      case .repetition(let words): tallies[id, default: LapTally(of: id)].repetition = words
      case .undecided: tallies[id, default: LapTally(of: id)].isUndecided = true
      case .needsOtherTests: continue
      }
    }
    return true
  }

  /// One run settles all tests that cannot run twice, of which a suite may have hundreds.
  private mutating func runningTwice(_ tests: [TestName]) -> RerunReport? {
    lab.reruns.report(
      of: nextRun().with {
        ($0.choice.laps, $0.choice.stalls, $0.choice.varied) = (1...2, [], [])
        $0.choice.tests = tests.prefix(Self.mostSelected).map(\.selector)
      })
  }

  private mutating func examine(_ failure: SuiteFailure, of test: TestName, in run: ChangedRun)
    -> LapFailure.Verdict
  {
    examined += 1
    guard examined <= Self.mostExamined else { return .undecided }
    let runs: [ChangedRun] = [run] + (1..<LapFailure.seeds).map { _ in nextRun() }
    let draws: Int = (tallies[test]?.passed ?? 0) + (run.choice.laps?.count ?? 0)
    return LapFailure(failure, of: test, seenWithin: draws, in: lab).verdict(by: runs)
  }
}

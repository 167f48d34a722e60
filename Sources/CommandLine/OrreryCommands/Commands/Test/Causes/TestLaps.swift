import Exploration
import OrreryPlatform
import OrreryRunners
import OrreryServers
import OrrerySuites
import ProtocolKit
import Reporting
import Supervisor

/// Gives the laps of `orrery test`, which `LapSearch` plans, their workers and their share of the time.
final class TestLaps {
  /// When the laps are made, and for how long.
  enum Budget {
    /// After the first round of seeds, for a part of the time until the runs end.
    case share(of: Date, isEndless: Bool)
    /// After the last run, for a part of the time that the runs took.
    case afterRuns
  }

  /// The part of the remaining time that laps may take, or of the time that a fixed number of runs has taken.
  private static let share: Double = 0.5
  /// After a fixed number of runs a round may take at least so many seconds, which is enough for a few cheap tests.
  private static let leastSeconds: TimeInterval = 4
  /// The seconds of laps for a test that is known to fail without the simulation.
  private static let secondsOfAim: TimeInterval = 10

  private let file: ScenarioFile
  private let draws: MachineDraws
  private let budget: Budget
  private let jobs: Int
  private let context: CommandContext
  private let began: Date = Date()
  private var lowestSeed: UInt64 = .max

  /// Returns nil if the suite gets no laps: one that is ordered on purpose cannot lose tests, and servers keep data.
  init?(of file: ScenarioFile, jobs: Int, within budget: Budget, in context: CommandContext) {
    let words: [String] = context.arguments.words
    guard let draws = MachineDraws(of: file.scenario),
      [.laps, .order].allSatisfy(draws.variations.choice.varied.contains),
      context.arguments[.with] == nil, context.arguments[.faults] == nil,
      [words, TestRunner.namingEveryTest(words)].contains(where: SuitePlan.canRepeat)
    else { return nil }
    (self.file, self.draws, self.budget, self.jobs, self.context) = (
      file, draws, budget, jobs, context
    )
  }

  func add(_ outcome: Outcome) { lowestSeed = min(lowestSeed, outcome.seed) }

  /// Makes the laps if they are due; `isLast` says that all runs have ended.
  func make(
    after result: CampaignResult, isLast: Bool,
    unlessOfLoad isOfLoad: (CampaignResult.Group) -> Bool, telling tell: (LapResults) -> Void
  ) {
    guard result.laps == nil, result.runs >= VariationRound.length, lowestSeed != .max else {
      return
    }
    let spent: TimeInterval = Date().timeIntervalSince(began)
    let time: LapSearch.Time
    switch budget {
    case .share(let end, let isEndless):
      let wholeRun: TimeInterval = spent * Double(min(jobs, result.runs)) / Double(result.runs)
      time = Self.time(
        of: end.timeIntervalSinceNow * Self.share, wholeRun: wholeRun, isEndless: isEndless)
    case .afterRuns where isLast:
      // The starts of the runner are not charged, so cheap tests get the same laps on a busy machine.
      let each: Duration = .seconds(max(Self.leastSeconds, spent * Self.share / 2))
      time = LapSearch.Time(wholeRun: .zero, isEndless: false) { each }
    case .afterRuns: return
    }
    let failed: [SuiteFailure] = result.groups.filter { !isOfLoad($0) }.map(SuiteFailure.init)
    let excluded: Set<TestName> = Set(failed.compactMap(\.unit))
    let all: [TestTally] = (result.judged[0].tally?.tests ?? []).filter { !$0.name.isEmpty }
    let tests: [TestName] = all.filter { $0.passed > 0 }.map { ($0.logName ?? $0.id).selectable }
      .filter { !excluded.contains($0) }
    search(tests, areAll: excluded.isEmpty, after: result, within: time, telling: tell)
  }

  /// Seeks a seed for the tests that have failed only in a control run.
  func aim(at run: ControlRun, after result: CampaignResult, telling tell: (LapResults) -> Void) {
    let all: [TestTally] = result.judged[0].tally?.tests ?? []
    let index: TallyIndex = TallyIndex(of: all)
    let flaky: Set<Int> = Set(result.groups.map(\.example).flatMap(index.places))
    let tests: [TestName] = run.findings.flatMap(index.places)
      .filter { all[$0].passed > 0 && !flaky.contains($0) }.map { all[$0].logName ?? all[$0].id }
    guard run.repetitions != nil, lowestSeed != .max, !tests.isEmpty else { return }
    // Other seeds than those of the earlier laps.
    lowestSeed &+= UInt64(VariationRound.length)
    let time: LapSearch.Time = Self.time(of: Self.secondsOfAim, wholeRun: 0, isEndless: true)
    search(tests, areAll: false, after: result, within: time, telling: tell)
  }

  private static func time(of seconds: TimeInterval, wholeRun: TimeInterval, isEndless: Bool)
    -> LapSearch.Time
  {
    let end: Date = Date() + seconds
    return LapSearch.Time(wholeRun: .seconds(wholeRun), isEndless: isEndless) {
      .seconds(max(0, end.timeIntervalSinceNow))
    }
  }

  private func search(
    _ tests: [TestName], areAll: Bool, after result: CampaignResult, within time: LapSearch.Time,
    telling tell: (LapResults) -> Void
  ) {
    let workers: RerunWorkers = RerunWorkers(
      of: file, jobs: jobs, labelled: "repeating each test", in: context)
    defer { workers.finish() }
    let lab: CauseLab = CauseLab(
      reruns: Reruns(on: workers), draws: draws, runs: result.runs,
      command: TypedSuiteCommand(context.arguments))
    var search: LapSearch = LapSearch(of: tests, areAll: areAll, after: lowestSeed, in: lab)
    search.run(within: time, telling: tell)
  }
}

import Exploration
import OrreryPlatform
import OrreryServers
import OrrerySuites
import OrreryWorkers
import ProtocolKit
import Reporting
import Terminal

/// Gives the search for causes, which `OrrerySuites` has, the runs in their order, its workers and its real time.
final class TestCauses {
  /// The number of whole runs that cost as much as the cause of one failure usually does.
  private static let usualReruns: Double = 8
  /// The largest part of a campaign's time that searches take while its runs go on, or that is set aside for them.
  private static let largestShare: Double = 0.5
  /// With `--runs`, causes get as much time as the runs took, and at least so many seconds.
  ///
  /// The budget in runs should end a search first, since only that gives the same cause on every machine.
  private static let leastSeconds: TimeInterval = 600
  /// A default campaign makes so many reruns however late it is, which are enough for the first cause.
  private static let certainReruns: Int = 16

  private let draws: MachineDraws
  private var failures: SuiteFailures
  private let jobs: Int
  private let context: CommandContext
  private let began: Date = Date()
  /// When the searches of a default campaign must end; nil for any other.
  private let defaultEnd: Date?
  /// The runs that have ended and were not yet looked at, by their places in the campaign.
  private var pending: [(ordinal: UInt64, run: ObservedRun)] = []
  /// What all searches share; nil until one needs it.
  private var shared: (lab: CauseLab, workers: RerunWorkers)?
  /// The real time that searches have taken.
  private var spent: TimeInterval = 0

  /// Returns nil for a scenario without variations.
  init?(of file: ScenarioFile, jobs: Int, endingAt defaultEnd: Date?, in context: CommandContext) {
    guard let draws = MachineDraws(of: file.scenario) else { return nil }
    (self.draws, self.jobs, self.defaultEnd, self.context) = (draws, jobs, defaultEnd, context)
    failures = SuiteFailures(drawnBy: draws)
  }

  func resume(from result: CampaignResult) { failures.resume(from: result) }

  func add(_ outcome: Outcome, of run: CampaignRun) {
    let place: Int = pending.firstIndex { $0.ordinal > run.ordinal } ?? pending.count
    pending.insert((run.ordinal, ObservedRun(outcome)), at: place)
  }

  /// Takes in the rerun that has checked a failing seed, so that no search makes it again.
  func add(_ rerun: ServerRerun, of file: ScenarioFile) {
    let outcome: Outcome = rerun.record.outcome
    tools(for: file).lab.offer(RerunReport(outcome, capture: rerun.capture), of: outcome.seed)
  }

  func mayBeSensitiveToLoad(_ group: CampaignResult.Group) -> Bool {
    failures.mayBeSensitiveToLoad(group, with: pending.map(\.run))
  }

  /// How many of the seconds of `--for` the failures that have no cause yet will take.
  func reserve(for result: CampaignResult, of seconds: TimeInterval) -> TimeInterval {
    let reruns: Double = result.groups.reduce(0) { sum, group in
      guard group.cause == nil,
        group.count < result.runs || group.example.subject?.test?.verdict != nil
      else { return sum }
      return sum + (mayBeSensitiveToLoad(group) ? 1 : Self.usualReruns)
    }
    let perRun: TimeInterval =
      (Date().timeIntervalSince(began) - spent) * Double(jobs) / Double(max(1, result.runs))
    return min(reruns * perRun, seconds * Self.largestShare)
  }

  /// Looks at the runs before the first one that is still under way, and finds the causes of their new failures.
  ///
  /// It takes them one by one, so what a search knows does not depend on the number of workers.
  func advance(
    through standing: CampaignStanding, of file: ScenarioFile, telling tell: SuiteFailures.Listener
  ) {
    guard let first = pending.first, standing.ended.reaches(first.ordinal) else { return }
    let (lab, workers): (CauseLab, RerunWorkers) = tools(for: file)
    let start: Date = Date()
    defer {
      workers.finish()
      spent += Date().timeIntervalSince(start)
    }
    // The runs keep their share, since the failure that matters may not have come yet.
    workers.deadline =
      (defaultEnd ?? file.limits.deadline).map { end in
        min(end, start + (end.timeIntervalSince(began) * Self.largestShare - spent))
      } ?? endOfUntimedSearches
    let isOpen = { (signature: String) -> Bool in
      standing.result.groups.contains { $0.example.signature == signature && $0.awaitsCause }
    }
    while let next = pending.first, standing.ended.reaches(next.ordinal) {
      failures.add(pending.removeFirst().run)
      failures.explainNewFailures(where: isOpen, in: lab, telling: tell)
    }
  }

  /// Finds the causes that are still missing when the runs have ended.
  func finish(
    with result: CampaignResult, of file: ScenarioFile, telling tell: SuiteFailures.Listener
  ) {
    for (_, run) in exchange(&pending, with: []) { failures.add(run) }
    let table: TestTable = TestTable(of: result.judged[0], in: CampaignReview(result))
    let constant: [String] = table.tests.filter {
      $0.standing == .alwaysFails || $0.standing == .failsWhenRun
    }.flatMap(\.findings).map(\.example.signature)
    let open: [SuiteFailure] = failures.unexplained(
      in: result, constant: Set(constant), runs: table.runs)
    guard !Interrupt.isRequested else { return }
    if !context.options.isQuiet, !open.isEmpty {
      StandardError.write(
        "finding the causes of \(TextLayout.counted(open.count, noun: "failure"))\n")
    }
    let (lab, workers): (CauseLab, RerunWorkers) = tools(for: file)
    defer { workers.finish() }
    // The verdict depends on this, so no limit on time applies yet.
    workers.deadline = nil
    guard let judged = failures.judge(open, in: lab) else { return }
    workers.deadline = defaultEnd ?? file.limits.deadline ?? endOfUntimedSearches
    failures.explain(judged, in: lab, telling: tell)
  }

  private var endOfUntimedSearches: Date {
    Date() + (max(Self.leastSeconds, Date().timeIntervalSince(began) - spent) - spent)
  }

  private func tools(for file: ScenarioFile) -> (lab: CauseLab, workers: RerunWorkers) {
    if let shared { return shared }
    let workers: RerunWorkers = RerunWorkers(
      of: file, jobs: jobs, labelled: "finding causes", in: context)
    if defaultEnd != nil { workers.certainBatches = Self.certainReruns }
    let lab: CauseLab = CauseLab(
      reruns: Reruns(on: workers), draws: draws, runs: 0,
      command: TypedSuiteCommand(context.arguments))
    shared = (lab, workers)
    return (lab, workers)
  }
}

import Determinism
import Exploration
import OrreryPlatform
import Reporting
import Simulation
import Supervisor
import Terminal
import Text

/// Answers a worker's questions about real servers from snapshots.
///
/// A wrong branch would be silent, so findings and a sample of the rest are compared with runs from the start.
/// Shrinking does that itself, for its result.
final class SnapshotWorker: @unchecked Sendable {
  /// What makes the changed runs of one seed.
  private struct Reruns {
    let scenario: Int
    let seed: UInt64
    /// The unchanged run, made from the start.
    let whole: Outcome
    let brancher: Brancher
    var answers: Int = 0

    func outcome(of rerun: Rerun, fromBoot: Bool = false) -> Outcome? {
      let (text, _) = brancher.answer(
        StableJSON.line(rerun), takesSnapshots: !rerun.isFuture && !fromBoot, fromBoot: fromBoot)
      return StableJSON.read(text, as: Outcome.self)
    }
  }

  /// `off`, or `log` for a line about each restore.
  static let setting: String? = ProcessInfo.processInfo.environment["ORRERY_SNAPSHOTS"]
  /// One in so many branches of a scenario is checked, from the second on.
  private static let sampleInterval: Int = 50

  private let files: [ScenarioFile]
  /// Whether its scenarios are tests of one cluster, which are sampled as one.
  private let sharesBoots: Bool
  private lazy var runs: Brancher = makeBrancher { [files] text, context in
    guard let question = StableJSON.read(text, as: Question.self) else {
      preconditionFailure("we wrote it")
    }
    files[question.scenario].adoptNodeNames()
    return files[question.scenario].running { $0 = context }.underTest.answer(question).outcome
  }
  /// Those of the seed that was asked about last.
  private var reruns: Reruns?
  /// For each scenario, the branches until the next check.
  private var countdowns: [Int]
  private var lastBoot: (scenario: Int, number: UInt64)?
  private var isTrusted: Bool = true
  private var notes: [String] = []

  init(_ files: [ScenarioFile]) {
    (self.files, countdowns) = (files, files.map { _ in 2 })
    sharesBoots = SharedCampaigns.suit(files)
  }

  /// Nil if snapshots are of no use for it.
  func answer(_ question: Question) -> Answer? {
    let file: ScenarioFile = files[question.scenario]
    guard file.runsServers, isTrusted else { return nil }
    switch question.matter {
    case .outcome(nil) where file.experiment.runsPerBoot > 1 || sharesBoots:
      return checkedOutcome(of: question).map(Answer.outcome)
    case .outcomeOf:
      let text: String = runs.answer(StableJSON.line(question), takesSnapshots: true).text
      return StableJSON.read(text, as: Outcome.self).map(Answer.outcome) ?? .refused
    case .ablation(let since):
      let record: RunRecord = file.experiment.run(seed: question.seed)
      return rerunning(question, like: record.outcome) { experiment in
        .ablation(
          record.outcome.finding.map { Ablation(of: $0, in: record, of: experiment, since: since) })
      }
    case .futures(let turn, let finding):
      return rerunning(question, like: file.experiment.run(seed: question.seed).outcome) {
        .count($0.count(of: finding, from: turn))
      }
    default: return nil
    }
  }

  private func checkedOutcome(of question: Question) -> Outcome? {
    let (text, isBranch) = runs.answer(StableJSON.line(question), takesSnapshots: false)
    guard let outcome = StableJSON.read(text, as: Outcome.self) else { return nil }
    guard isBranch, isSampled(question) || outcome.finding != nil else { return outcome }
    StandardError.writeVerbatim(Heartbeat.restart + "\n")
    let whole: Outcome = files[question.scenario].experiment.run(seed: question.seed).outcome
    // Real resources are measured, so the same limit may be exceeded at another event.
    let isAtLimit: Bool = [outcome, whole].allSatisfy {
      $0.finding?.property == ReplayObstacle.limitsProperty
    }
    guard !isAtLimit, !agrees(outcome, with: whole), whole.finding == nil else { return whole }
    return Outcome(unfinishedIn: whole.scenario, seed: whole.seed, because: Outcome.wrongBranch)
  }

  /// A check that is due waits one branch for a rewind, since the first branch of a boot inherits nothing.
  private func isSampled(_ question: Question) -> Bool {
    let scenario: Int = sharesBoots ? 0 : question.scenario
    let boot: (Int, UInt64) = (scenario, question.seed / files[scenario].experiment.runsPerBoot)
    let isRewound: Bool = lastBoot.map { $0 == boot } ?? false
    lastBoot = boot
    countdowns[scenario] -= 1
    guard countdowns[scenario] < (isRewound ? 1 : 0) else { return false }
    countdowns[scenario] = Self.sampleInterval
    return true
  }

  private func agrees(_ branch: Outcome?, with whole: Outcome) -> Bool {
    if ReplayObstacle(between: whole, and: branch) != nil {
      isTrusted = false
      StandardError.writeVerbatim("\(Heartbeat.wrongBranch)\n\(Heartbeat.restart)\n")
      note("seed \(RunReport.seedText(whole.seed)) differed when it ran from a snapshot")
    }
    return isTrusted
  }

  /// Makes the reruns of some work as branches; nil if the unchanged run does not keep its digest.
  ///
  /// That run goes through all of its snapshots first. After the 1st, 2nd, 4th and 8th answer, and so on, it begins
  /// at the boot again, which shows what the branches have left behind.
  private func rerunning(
    _ question: Question, like whole: @autoclosure () -> Outcome, work: (Experiment) -> Answer
  ) -> Answer? {
    if reruns?.scenario != question.scenario || reruns?.seed != question.seed {
      reruns = makeReruns(of: question, like: whole())
    }
    reruns?.answers += 1
    guard let reruns else { return nil }
    var experiment: Experiment = files[question.scenario].experiment
    experiment.rerun = { [self] in self.reruns?.outcome(of: $0) }
    let answer: Answer = work(experiment)
    guard reruns.answers.nonzeroBitCount == 1 else { return answer }
    StandardError.writeVerbatim(Heartbeat.restart + "\n")
    return agrees(reruns.outcome(of: Rerun(), fromBoot: true), with: reruns.whole) ? answer : nil
  }

  private func makeReruns(of question: Question, like whole: Outcome) -> Reruns? {
    let (file, seed) = (files[question.scenario], question.seed)
    guard let simulation = file.experiment.simulation?(seed).pinningNemesis(of: seed) else {
      return nil
    }
    let brancher: Brancher = makeBrancher { text, context in
      file.adoptNodeNames()
      return StableJSON.read(text, as: Rerun.self)?.outcome(
        of: seed, in: simulation.within(context))
    }
    let made: Reruns = Reruns(
      scenario: question.scenario, seed: seed, whole: whole, brancher: brancher)
    return agrees(made.outcome(of: Rerun()), with: whole) ? made : nil
  }

  private func makeBrancher(_ run: @escaping (String, RunContext) -> Outcome?) -> Brancher {
    // All files of a worker have the same context.
    Brancher(in: files[0].runContext, prepareBranch: Heartbeat.start) { [unowned self] event in
      switch event {
      case .fellBack(let reason):
        note(reason)
        StandardError.writeVerbatim(Heartbeat.restart + "\n")
      case .restored(let depth, let replay, let restore) where Self.setting == "log":
        let (restore, replay) = (Int(restore / .milliseconds(1)), Int(replay / .milliseconds(1)))
        StandardError.write(
          "snapshot \(depth) restored in \(restore) ms, after \(replay) ms of replay\n")
      case .restored: break
      }
    } work: { text, context in
      let outcome: Outcome? = run(text, context)
      return Brancher.Reply(
        outcome.map { StableJSON.line($0) } ?? "", isPromising: outcome?.finding != nil)
    }
  }

  private func note(_ reason: String) {
    guard !notes.contains(reason) else { return }
    notes.append(reason)
    StandardError.write("note: running without a snapshot: \(reason)\n")
  }
}

extension Outcome {
  /// Why a run is undecided whose branch and whose run from the start differ.
  static let wrongBranch: String =
    "the run differed when it began at a snapshot; set ORRERY_SNAPSHOTS=off"
}

extension Answer {
  fileprivate var outcome: Outcome? {
    if case .outcome(let outcome) = self { outcome } else { nil }
  }
}

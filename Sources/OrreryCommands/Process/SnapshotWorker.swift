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
  /// `off`, or `log` for a line about each restore.
  static let setting: String? = ProcessInfo.processInfo.environment["ORRERY_SNAPSHOTS"]
  /// One in so many branches of a scenario is checked, from the second on, which is the first after a rewind.
  private static let sampleInterval: Int = 50

  private let files: [ScenarioFile]
  private lazy var runs: Brancher = makeBrancher { [files] text in
    guard let question = StableJSON.read(text, as: Question.self) else {
      preconditionFailure("we wrote it")
    }
    files[question.scenario].adoptNodeNames()
    return files[question.scenario].underTest.answer(question).outcome
  }
  /// What makes the changed runs of the seed that was asked about last.
  private var reruns: (scenario: Int, seed: UInt64, make: (Rerun) -> Outcome?)?
  private var branchCounts: [Int]
  private var isTrusted: Bool = true
  private var notes: [String] = []

  init(_ files: [ScenarioFile]) { (self.files, branchCounts) = (files, files.map { _ in 0 }) }

  /// Nil if snapshots are of no use for it.
  func answer(_ question: Question) -> Answer? {
    let file: ScenarioFile = files[question.scenario]
    guard file.runsServers, isTrusted else { return nil }
    switch question.matter {
    case .outcome(nil) where file.experiment.runsPerBoot > 1:
      return checkedOutcome(of: question).map(Answer.outcome)
    case .outcomeOf:
      let text: String = runs.answer(StableJSON.line(question), takesSnapshots: true).text
      return StableJSON.read(text, as: Outcome.self).map(Answer.outcome) ?? .refused
    case .ablation(let since):
      let record: RunRecord = file.experiment.run(seed: question.seed)
      let experiment: Experiment = rerunning(question, like: record.outcome)
      return .ablation(
        record.outcome.finding.map { Ablation(of: $0, in: record, of: experiment, since: since) })
    case .futures(let turn, let finding):
      let experiment: Experiment = rerunning(
        question, like: file.experiment.run(seed: question.seed).outcome)
      return .count(experiment.count(of: finding, from: turn))
    default: return nil
    }
  }

  private func checkedOutcome(of question: Question) -> Outcome? {
    let (text, isBranch) = runs.answer(StableJSON.line(question), takesSnapshots: false)
    guard let outcome = StableJSON.read(text, as: Outcome.self) else { return nil }
    guard isBranch else { return outcome }
    branchCounts[question.scenario] += 1
    guard outcome.finding != nil || branchCounts[question.scenario] % Self.sampleInterval == 2
    else { return outcome }
    StandardError.writeVerbatim(Heartbeat.restart + "\n")
    let whole: Outcome = files[question.scenario].experiment.run(seed: question.seed).outcome
    // Real resources are measured, so the same limit may be exceeded at another event.
    let isAtLimit: Bool = [outcome, whole].allSatisfy {
      $0.finding?.property == ReplayObstacle.limitsProperty
    }
    guard !isAtLimit, !agrees(outcome, with: whole), whole.finding == nil else { return whole }
    return Outcome(unfinishedIn: whole.scenario, seed: whole.seed, because: Outcome.wrongBranch)
  }

  private func agrees(_ branch: Outcome?, with whole: Outcome) -> Bool {
    if ReplayObstacle(between: whole, and: branch) != nil {
      isTrusted = false
      note("seed \(RunReport.seedText(whole.seed)) differed when it ran from a snapshot")
    }
    return isTrusted
  }

  /// The experiment whose reruns are branches, if the unchanged run keeps its digest through all of its snapshots.
  private func rerunning(_ question: Question, like whole: @autoclosure () -> Outcome) -> Experiment
  {
    var experiment: Experiment = files[question.scenario].experiment
    if reruns?.scenario != question.scenario || reruns?.seed != question.seed {
      guard let simulation = experiment.simulation?(question.seed).pinningNemesis(of: question.seed)
      else {
        return experiment
      }
      let brancher: Brancher = makeBrancher { [files] text in
        files[question.scenario].adoptNodeNames()
        return StableJSON.read(text, as: Rerun.self)?.outcome(of: question.seed, in: simulation)
      }
      let make = { (rerun: Rerun) -> Outcome? in
        StableJSON.read(
          brancher.answer(StableJSON.line(rerun), takesSnapshots: !rerun.isFuture).text,
          as: Outcome.self)
      }
      guard agrees(make(Rerun()), with: whole()) else { return experiment }
      reruns = (question.scenario, question.seed, make)
    }
    experiment.rerun = { [self] in reruns?.make($0) }
    return experiment
  }

  private func makeBrancher(_ run: @escaping (String) -> Outcome?) -> Brancher {
    Brancher(prepareBranch: Heartbeat.start) { [unowned self] event in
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
    } work: { text in
      let outcome: Outcome? = run(text)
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
    "the run differed when it began at a snapshot; set runs_per_boot to 1"
}

extension Answer {
  fileprivate var outcome: Outcome? {
    if case .outcome(let outcome) = self { outcome } else { nil }
  }
}

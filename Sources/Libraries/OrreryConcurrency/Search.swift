import Determinism
import OrreryHooks
import OrreryReplay
import Terminal
import Testing

/// The runs of one call of `explore`, until the first that fails.
final class Search {
  private let trial: Trial
  private let scheduling: Scheduling

  private(set) var summary: ExplorationSummary = ExplorationSummary()
  private(set) var failureLocation: SourceLocation?
  private(set) var warning: String?

  init(_ trial: Trial, scheduling: Scheduling) {
    (self.trial, self.scheduling) = (trial, scheduling)
  }

  /// Throws whatever keeps the test from passing.
  func run(runs: Int?, seed: UInt64?, until isCancelled: () -> Bool) throws(TestFailure) {
    defer { trial.trapReport?.rerun = nil }
    if let tree = scheduling.strategy(for: 1) as? ScheduleTree {
      let seeds: TestSeeds = try TestSeeds(runs: runs ?? 100_000, seed: seed)
      return try exhaust(
        tree, within: max(seeds.runs, UInt64(clamping: runs ?? 100_000)), until: isCancelled)
    }
    let seeds: TestSeeds = try TestSeeds(runs: runs ?? 100, seed: seed)
    for seed in seeds.only.map({ $0...$0 }) ?? 1...seeds.runs {
      try requireMore(isCancelled)
      let diagnosis: Diagnosis = Diagnosis(trial: trial, seed: seed) { [scheduling] in
        scheduling.strategy(for: seed)
      }
      orrery_name_thread(seed)
      expectTraps(in: diagnosis) {
        ["a run has trapped (with seed \(seed))"] + TestSeeds.replayLines(for: seed)
      }
      let run: Run = Run(trial, seed: seed, scheduling: scheduling)
      count(run)
      try judge(run, numbered: seed, by: diagnosis)
      guard summary.runs == 1 else { continue }
      let again: Run = Run(trial, seed: seed, scheduling: scheduling)
      try judge(again, numbered: seed, by: diagnosis)
      guard !diagnosis.repeats(again, after: run) else { continue }
      warning = "seed \(seed) does not repeat its run; does state outlive a run?"
    }
  }

  private func exhaust(
    _ tree: ScheduleTree, within limit: UInt64, until isCancelled: () -> Bool
  ) throws(TestFailure) {
    let diagnosis: Diagnosis = Diagnosis(trial: trial, seed: 1) { ScheduleTree(repeating: tree) }
    for number in 1...limit {
      try requireMore(isCancelled)
      expectTraps(in: diagnosis) {
        ["a run has trapped (in schedule \(number))", "replay: run the test again"]
      }
      let run: Run = Run(trial, seed: 1, strategy: tree)
      count(run)
      try judge(run, numbered: number, by: diagnosis)
      if tree.hasDiverged {
        throw inconclusive("the same choices gave another run; does state outlive a run?")
      }
      if tree.isTooDeep {
        throw inconclusive(
          "a run has more than \(ScheduleTree.depthLimit) choices; make the test smaller, or use .mixed"
        )
      }
      if !tree.advance() { return }
    }
    throw inconclusive("there are more; raise runs:, or use .exhaustive(preemptions: 2)")
  }

  private func expectTraps(in diagnosis: Diagnosis, under heading: @escaping () -> [String]) {
    trial.trapReport?.heading = heading
    trial.trapReport?.rerun = {
      _ = Run(diagnosis.trial, seed: diagnosis.seed, strategy: diagnosis.strategy(), isTraced: true)
    }
  }

  private func count(_ run: Run) {
    summary.runs += 1
    summary.jobs += run.length
  }

  private func requireMore(_ isCancelled: () -> Bool) throws(TestFailure) {
    if isCancelled() { throw inconclusive("the test was cancelled") }
  }

  private func inconclusive(_ reason: String) -> TestFailure {
    TestFailure(
      "inconclusive: no failure in \(TextLayout.counted(summary.runs, noun: "schedule")), but \(reason)"
    )
  }

  private func judge(_ run: Run, numbered number: UInt64, by diagnosis: Diagnosis)
    throws(TestFailure)
  {
    guard run.failure != nil || run.scheduler.escape != nil else { return }
    let isExhaustive: Bool = run.scheduler.strategy is ScheduleTree
    let name: String = isExhaustive ? "in schedule \(number)" : "with seed \(number)"
    guard let failure = run.failure else {
      throw TestFailure(Diagnosis.text(ofEscape: run.scheduler.escape ?? "", in: name))
    }
    let replay: [String] =
      isExhaustive ? ["replay: run the test again"] : TestSeeds.replayLines(for: number)
    let (shown, text) = try diagnosis.report(on: run, failure: failure, in: name, replay: replay)
    summary.finding = ConcurrencyFinding(kind: shown.kind, seed: number)
    failureLocation = shown.location
    throw TestFailure(text)
  }
}

import Determinism
import OrreryHooks
import OrreryPlatform
import OrreryReplay
import Terminal

/// What a failed run turns out to be when it is run again: a bug with a short schedule, or an escape.
struct Diagnosis {
  private static let width: Int = 80
  /// How many jobs and runs the search for a shorter schedule may use.
  private static let budget: (jobs: Int, runs: Int) = (300_000, 500)

  private struct OutOfBudget: Error {}

  let trial: Trial
  let seed: UInt64
  /// Makes the strategy of the failed run anew.
  let strategy: () -> any Strategy

  /// The text of an issue about a run from which work has escaped.
  static func text(ofEscape how: String, in run: String) -> String {
    wrapped(
      "inconclusive: work escaped from the simulation \(run): \(how). Orrery cannot order or repeat "
        + "such work, so this is neither a bug nor a pass. Replace it with async code that the body creates; if "
        + "nothing depends on it, as with a logger, call it inside outsideSimulation { }."
    ).joined(separator: "\n")
  }

  /// The failure to report and the text of its issue; throws if work has escaped.
  func report(
    on first: Run, failure: Failure, in name: String, replay: [String]
  ) throws(TestFailure) -> (failure: Failure, text: String) {
    // A thread that was there before shows itself only when it resumes a task.
    if !first.scheduler.tasks.isEmpty { usleep(100_000) }
    try refuseEscape(from: first, in: name)
    let recorder: RecordingStrategy = RecordingStrategy(strategy())
    let second: Run = Run(trial, seed: seed, strategy: recorder, isTraced: true)
    try refuseEscape(from: second, in: name)
    guard failure.isLike(second.failure), repeats(second, after: first) else {
      let text: String =
        "NOT REPLAYABLE: the same seed gave another run. Likely causes: state that outlives a run, such as a "
        + "global variable or an object created outside explore; a thread; an order of addresses."
      return (failure, (headline(failure, in: name) + Self.wrapped(text)).joined(separator: "\n"))
    }
    let short: Run? = shortened(recorder.switches, of: second, failing: failure)
    let told: Run = short ?? second
    let shown: Failure = told.failure ?? failure
    let lines: [String] =
      headline(shown, in: name) + replay + story(of: told, isShortened: short != nil)
    return (shown, lines.joined(separator: "\n"))
  }

  /// The first run in a process may differ from all later ones, since it initialises global constants.
  func repeats(_ second: Run, after first: Run) -> Bool {
    second.digest == first.digest
      || second.digest == Run(trial, seed: seed, strategy: strategy()).digest
  }

  private func refuseEscape(from run: Run, in name: String) throws(TestFailure) {
    if let how = run.scheduler.escape { throw TestFailure(Self.text(ofEscape: how, in: name)) }
  }

  private func headline(_ failure: Failure, in name: String) -> [String] {
    "\(failure.text) (\(name))".split(separator: "\n").flatMap { Self.wrapped(String($0)) }
  }

  /// A traced run with the same failure and as few switches between tasks as the budget finds.
  private func shortened(_ switches: [TaskSwitch], of run: Run, failing failure: Failure) -> Run? {
    guard TestSeeds.wantsAblation, failure.kind != .stepLimit, !switches.isEmpty, !failure.isLoud,
      !run.scheduler.isStuck
    else { return nil }
    var trial: Trial = trial
    // A schedule without the needed switch may poll forever.
    if failure.kind != .leak { trial.stepLimit = min(trial.stepLimit, 2 * run.length + 1_000) }
    var (best, left): ([TaskSwitch]?, (jobs: Int, runs: Int)) = (nil, Self.budget)
    _ = try? DeltaDebugging.shrink(switches) { (rest) throws(OutOfBudget) in
      guard left.jobs > 0, left.runs > 0 else { throw OutOfBudget() }
      trial.trapReport?.rerun = { [trial] in
        _ = Run(trial, seed: seed, strategy: SwitchingStrategy(rest), isTraced: true)
      }
      let run: Run = Run(trial, seed: seed, strategy: SwitchingStrategy(rest))
      left = (left.jobs - run.scheduler.steps, run.scheduler.isStuck ? 0 : left.runs - 1)
      guard failure.isLike(run.failure), run.scheduler.escape == nil else { return false }
      best = rest
      return true
    }
    let short: Run? = best.map {
      Run(trial, seed: seed, strategy: SwitchingStrategy($0), isTraced: true)
    }
    return failure.isLike(short?.failure) ? short : nil
  }

  private func remarks(on run: Run) -> [String] {
    var remarks: [String] = []
    if run.hasOutrunTimer {
      remarks.append(
        "A timer fell due while jobs were ready, since long runs of jobs use up virtual time.")
    }
    if run.failure?.kind == .deadlock, orrery_has_any_escaped() {
      remarks.append(
        "Work has escaped from another test, whose tasks now never end. A global that waits for one of them "
          + "would cause this deadlock, so confirm it by running this test alone.")
    }
    return remarks
  }

  private func story(of run: Run, isShortened: Bool) -> [String] {
    guard let trace = run.trace else { return [] }
    return remarks(on: run).flatMap(Self.wrapped)
      + ScheduleText(trace, width: Self.width).sections(isShortened: isShortened)
  }

  private static func wrapped(_ text: String) -> [String] { TextLayout.wrap(text, width: width) }
}

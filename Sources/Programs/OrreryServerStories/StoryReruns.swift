package import Determinism
package import Exploration
package import OrreryCapture
package import Supervisor

/// The functions by which a failure report repeats its run with changes, to test what caused the failure.
///
/// The command-line layer supplies them, since it owns the processes.
///
/// Each function returns nil if it cannot give an answer, which is what the defaults do.
package struct StoryReruns {
  /// Repeats a run with only some stalls allowed, and returns those that occurred; nil if no more reruns are allowed.
  package typealias StallRerun = (_ allowed: [CapturedStall]) -> (
    stalls: [CapturedStall], answer: RerunAnswer
  )?

  /// Tests which faults the failure needs from the time `since` onwards, by rerunning without them.
  package var ablation: (_ since: Instant) -> Ablation? = { _ in nil }
  /// Reruns the seed without some faults.
  package var omittingFaults: FaultCheck.Rerun = { _ in nil }
  /// Records the failing run without some faults, with the same finding as its first; nil if that does not show.
  package var recording: (_ omitted: [Int]) -> (RunRecord, RunCapture)? = { _ in nil }
  /// Records the failing run without some faults and with another number in one write, whatever its verdict.
  package var dyeing: (_ omitted: [Int], Dye) -> (RunRecord, RunCapture)? = { _, _ in nil }
  /// The command that repeats the failing run without some faults.
  package var command: (_ omitted: [Int]) -> String = { _ in "" }
  /// Has the scenario's own decoder put messages into words, one for each.
  package var decoding: (_ hexadecimal: [String], RunCapture) -> [String]? = { _, _ in nil }
  /// Repeats the failing run without some faults, and with only some of its injected thread stalls.
  package var allowingStalls: (_ omitted: [Int]) -> StallRerun = { _ in { _ in nil } }

  package init() {}

  /// A copy of these functions for repeating a failing run, each of which returns nil once it has been called as often
  /// as `budget` allows.
  func limited(to budget: RerunBudget) -> StoryReruns {
    var limited: StoryReruns = self
    if !budget.isThorough { limited.ablation = { _ in nil } }
    if !budget.isThorough {
      let twin: (([Int], Dye)) -> (RunRecord, RunCapture)? = Self.limit(
        { [dyeing] in dyeing($0.0, $0.1) }, to: budget.faultReruns)
      limited.dyeing = { twin(($0, $1)) }
    }
    limited.omittingFaults = Self.limit(omittingFaults, to: budget.faultReruns)
    limited.allowingStalls = { [allowingStalls] in
      Self.limit(allowingStalls($0), to: budget.stallReruns)
    }
    return limited
  }

  private static func limit<Change, Answer>(_ rerun: @escaping (Change) -> Answer?, to count: Int)
    -> (Change) -> Answer?
  {
    var left: Int = count
    return { change in
      guard left > 0 else { return nil }
      left -= 1
      return rerun(change)
    }
  }
}

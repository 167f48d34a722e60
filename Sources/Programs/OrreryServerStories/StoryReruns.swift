package import Determinism
package import Exploration
package import OrreryCapture

/// The ways in which a story can repeat its run with changes.
///
/// The command supplies them, since it owns the processes.
///
/// Each function returns nil if it cannot give an answer, which is what the defaults do.
package struct StoryReruns {
  /// Runs an ablation of the faults from an instant on.
  package var ablation: (_ since: Instant) -> Ablation? = { _ in nil }
  /// Reruns the seed without some faults.
  package var omittingFaults: FaultCheck.Rerun = { _ in nil }
  /// Reruns the seed with only some of its thread stalls.
  package var allowingStalls: StallCheck<CapturedStall>.Rerun = { _ in nil }

  package init() {}

  /// These reruns, each kind of which returns nil once it has been used as often as a budget allows.
  func limited(to budget: RerunBudget) -> StoryReruns {
    var limited: StoryReruns = StoryReruns()
    if budget.isThorough { limited.ablation = ablation }
    limited.omittingFaults = Self.limit(omittingFaults, to: budget.faultReruns)
    limited.allowingStalls = Self.limit(allowingStalls, to: budget.stallReruns)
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

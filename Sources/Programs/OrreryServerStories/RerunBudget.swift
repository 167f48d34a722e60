/// How often a failing run of real servers may be repeated to test which faults or thread stalls caused the failure.
///
/// The budget is a count, never a time, so the failure report says the same on every machine and under any load.
package struct RerunBudget: Hashable, Sendable {
  /// A budget without reruns, so that no fault is tested.
  package static let none: RerunBudget = RerunBudget()
  /// A budget with reruns only for minimising the injected thread stalls, which is done if no fault is named.
  package static let stallsOnly: RerunBudget = RerunBudget(stallReruns: mostStallReruns)
  /// A budget for bisecting the faults, and for minimising the injected thread stalls if no fault is named.
  package static let usual: RerunBudget = RerunBudget(
    faultReruns: mostFaultReruns, stallReruns: mostStallReruns)
  /// A budget for testing every fault by omitting it, and for minimising the thread stalls even if a fault is blamed.
  package static let thorough: RerunBudget = RerunBudget(
    stallReruns: mostStallReruns, isThorough: true)

  /// The most reruns for finding the fault that caused the failure.
  ///
  /// That is enough for a wrong guess (2 reruns), a bisection of 127 faults (7), and three tests with fewer faults.
  private static let mostFaultReruns: Int = 12
  /// The most reruns for minimising the injected thread stalls.
  ///
  /// Delta debugging takes about two reruns for each halving and each needed stall, among up to thousands of stalls.
  private static let mostStallReruns: Int = 100
  /// How many system calls the reruns may make together in one search for the faults or thread stalls that caused a
  /// failure.
  ///
  /// Every call stops its thread several times under ptrace, so the count of calls is the best deterministic measure of
  /// what a run costs. A higher limit settles the cause of more long runs, and makes their users wait longer.
  static let callsPerSearch: Int = 2_000_000
  /// The fewest reruns that a search must be able to afford, or it is not begun; a single one rarely settles anything.
  private static let fewestUsefulReruns: Int = 2

  /// The most reruns that the search for the fault which caused the failure may make.
  private(set) var faultReruns: Int = 0
  /// The most reruns that minimising the injected thread stalls may make.
  private(set) var stallReruns: Int = 0
  /// Whether every fault is tested by omitting it (an ablation), and thread stalls are tested even if a fault is
  /// blamed.
  ///
  /// The ablation limits its own reruns.
  private(set) var isThorough: Bool = false

  /// This budget, reduced so that the reruns of one search for a failure's cause stay within a fixed total of system
  /// calls, if each rerun makes `calls` of them.
  func limited(forCallsPerRun calls: Int) -> RerunBudget {
    let share: Int = Self.callsPerSearch / max(1, calls)
    let affordable: Int = share < Self.fewestUsefulReruns ? 0 : share
    return RerunBudget(
      faultReruns: min(faultReruns, affordable), stallReruns: min(stallReruns, affordable),
      isThorough: isThorough)
  }
}

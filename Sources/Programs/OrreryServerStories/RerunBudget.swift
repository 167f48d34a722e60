/// How many reruns a story of real servers may spend on testing what caused the failure.
///
/// The budget is a count, never a time, so a story says the same on every machine and under any load.
package struct RerunBudget: Hashable, Sendable {
  /// No rerun is made, so faults are only suspected.
  package static let none: RerunBudget = RerunBudget()
  /// Faults are only suspected; if none is, reruns shrink the stalls of threads.
  package static let stallsOnly: RerunBudget = RerunBudget(stallReruns: mostStallReruns)
  /// Reruns find the deciding fault; if no fault is blamed or suspected, they shrink the stalls of threads.
  package static let usual: RerunBudget = RerunBudget(
    faultReruns: mostFaultReruns, stallReruns: mostStallReruns)
  /// An ablation tests every fault, and reruns shrink the stalls of threads even if a fault is blamed.
  package static let thorough: RerunBudget = RerunBudget(
    stallReruns: mostStallReruns, isThorough: true)

  /// Enough for two wrong guesses (4 reruns), a bisection of 63 faults (6), and two tests of a fault alone.
  private static let mostFaultReruns: Int = 12
  /// Delta debugging takes about two reruns for each halving and each needed stall, among up to thousands of stalls.
  private static let mostStallReruns: Int = 100
  /// How many system calls the reruns of one search may make together.
  ///
  /// Every call stops its thread several times under ptrace, so the count of calls is the best deterministic measure
  /// of what a run costs. A higher limit settles the cause of more long runs, and makes their users wait longer.
  static let callsPerSearch: Int = 2_000_000
  /// A single rerun can rarely settle anything, so a search that cannot afford this many is not begun.
  private static let fewestUsefulReruns: Int = 2

  /// The most reruns that the search for the deciding fault may make.
  private(set) var faultReruns: Int = 0
  /// The most reruns that the shrinking of stalls may make.
  private(set) var stallReruns: Int = 0
  /// Whether the story asks for an ablation, which limits its own reruns, and tests stalls beside a blamed fault.
  private(set) var isThorough: Bool = false

  /// This budget, reduced to what is affordable for a run that makes so many system calls.
  func limited(forCallsPerRun calls: Int) -> RerunBudget {
    let share: Int = Self.callsPerSearch / max(1, calls)
    let affordable: Int = share < Self.fewestUsefulReruns ? 0 : share
    return RerunBudget(
      faultReruns: min(faultReruns, affordable), stallReruns: min(stallReruns, affordable),
      isThorough: isThorough)
  }
}

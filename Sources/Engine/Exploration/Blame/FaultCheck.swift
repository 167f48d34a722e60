/// Finds the injected fault that decides a failing run: the first after which the failure needs no further fault.
///
/// Each rerun keeps the first faults of the run and omits the rest, so it equals the failing run up to the first
/// omitted fault. The search tries to cut next to the suspected faults first, and then bisects. Faults are known by
/// their indices in the fault plan.
package struct FaultCheck {
  /// Repeats the failing run without the faults at some indices of the plan, and returns whether the violation recurs.
  ///
  /// It returns nil if the rerun is inconclusive or no more reruns are allowed, which ends the search.
  package typealias Rerun = (_ omitted: [Int]) -> Bool?

  /// How many suspected faults are tried before the search bisects.
  ///
  /// Each wrong guess can waste two reruns.
  private static let mostGuesses: Int = 2

  /// The plan indices of the faults that had an effect, in the order in which they took effect.
  private let struck: [Int]
  /// The lengths of the longest prefix of `struck` with which the run is known to pass (or -1), and of the shortest
  /// with which it is known to fail.
  private var bounds: (passing: Int, failing: Int)
  /// Whether the violation recurs if the blamed fault (`deciding`) is the only one injected; nil if that is not known.
  package private(set) var isEnoughAlone: Bool?
  /// The plan index of a fault that is blamed instead of the earlier one that the bisection found; nil if there is
  /// none.
  ///
  /// It causes the violation alone, although earlier faults cause such a violation too.
  package private(set) var substitute: Int?

  /// Runs the search.
  ///
  /// All three lists hold indices in the fault plan. `all` has every fault in the order of taking effect, `struck` only
  /// those that had an effect, and `suspects` the likely causes, the likeliest first.
  package init(all: [Int], struck: [Int], suspects: [Int], by rerun: Rerun) {
    assert(struck.allSatisfy(all.contains), "only faults of the plan can strike")
    self.struck = struck
    bounds = (-1, struck.count)
    let guesses: [Int] = suspects.prefix(Self.mostGuesses).compactMap(struck.firstIndex)
      .flatMap { [$0 + 1, $0] }
    while bounds.failing - bounds.passing > 1 {
      let count: Int =
        guesses.first { bounds.passing < $0 && $0 < bounds.failing }
        ?? (bounds.passing + bounds.failing + 1) / 2
      // Earlier faults that struck nothing are kept, since they may have changed the course of events.
      guard let shows = rerun(Array(all.drop { $0 != struck[count] })) else { return }
      if shows { bounds.failing = count } else { bounds.passing = count }
    }
    guard let deciding else { return }
    guard bounds.failing > 1 else {
      isEnoughAlone = true
      return
    }
    isEnoughAlone = rerun(all.filter { $0 != deciding })
  }

  /// Reruns with only the fault at plan index `entry`, and blames that fault instead if the violation recurs.
  ///
  /// Only a fault that took effect after the one found by the bisection is tested. The earlier fault may have done the
  /// same harm, which a later one then cured, as a restart does.
  package mutating func prefer(linked entry: Int, among all: [Int], by rerun: Rerun) {
    guard deciding != nil, struck[bounds.failing...].contains(entry),
      let shows = rerun(all.filter { $0 != entry })
    else { return }
    if shows { (substitute, isEnoughAlone) = (entry, true) }
  }

  /// The plan index of the fault that is blamed; nil if the failure needs no fault, or the search was cut short.
  package var deciding: Int? {
    if let substitute { return substitute }
    return bounds.failing - bounds.passing == 1 && !needsNoFault ? struck[bounds.passing] : nil
  }

  /// Whether the reruns show that the violation recurs with the blamed fault, and not without it.
  ///
  /// This is false if `substitute` is blamed, since the violation occurs without that fault too.
  package var isNeeded: Bool {
    Ablation.Role.isNeeded(recursWith: deciding != nil, mayShowWithout: substitute != nil)
  }

  /// Whether the violation occurs without any of the faults that had an effect.
  package var needsNoFault: Bool { bounds.failing == 0 }
}

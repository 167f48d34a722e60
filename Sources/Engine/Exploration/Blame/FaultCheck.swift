/// Finds the deciding fault of a failing run: the first fault after which no further one is necessary for the failure.
///
/// Each rerun keeps the first faults of the run and omits the rest, so it equals the failing run up to the first
/// omitted fault. The search tries to cut next to the suspected faults first, and then bisects. Faults are known by
/// their indices in the fault plan.
package struct FaultCheck {
  /// Reruns the seed without some faults, and returns whether the violation shows.
  ///
  /// It returns nil if the rerun is undecided or the budget is spent, which ends the search.
  package typealias Rerun = (_ omitted: [Int]) -> Bool?

  /// How many suspects are tried before the search bisects.
  ///
  /// Each wrong guess can waste two reruns.
  private static let mostGuesses: Int = 2

  /// The faults that had an effect, in the order in which they struck.
  private let struck: [Int]
  /// The longest prefix of `struck` with which the seed is known to pass (or -1), and the shortest with which it fails.
  private var bounds: (passing: Int, failing: Int)
  /// How many reruns have given an answer.
  package private(set) var runs: Int = 0
  /// Whether the violation shows with the deciding fault alone; nil if that is not known.
  package private(set) var isEnoughAlone: Bool?
  /// A later fault that causes the violation alone, although earlier faults cause such a violation too.
  package private(set) var substitute: Int?

  /// Runs the search.
  ///
  /// `all` has every fault of the plan in the order of striking, and `suspects` the likeliest first.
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
      runs += 1
      if shows { bounds.failing = count } else { bounds.passing = count }
    }
    guard let deciding else { return }
    guard bounds.failing > 1 else {
      isEnoughAlone = true
      return
    }
    isEnoughAlone = rerun(all.filter { $0 != deciding })
    if isEnoughAlone != nil { runs += 1 }
  }

  /// Tests a suspect that struck after the deciding fault, and blames it instead if it causes the violation alone.
  ///
  /// An earlier fault may have done the same harm, which a later one then cured, as a restart does.
  package mutating func prefer(linked entry: Int, among all: [Int], by rerun: Rerun) {
    guard deciding != nil, struck[bounds.failing...].contains(entry),
      let shows = rerun(all.filter { $0 != entry })
    else { return }
    runs += 1
    if shows { (substitute, isEnoughAlone) = (entry, true) }
  }

  /// The fault that is blamed; nil if no fault is needed, or the search was cut short.
  package var deciding: Int? {
    if let substitute { return substitute }
    return bounds.failing - bounds.passing == 1 && !needsNoFault ? struck[bounds.passing] : nil
  }

  /// Whether the deciding fault is needed.
  ///
  /// A substitute is not, since the violation shows without it too.
  package var isNeeded: Bool {
    Ablation.Role.isNeeded(recursWith: deciding != nil, mayShowWithout: substitute != nil)
  }

  /// Whether the seed has passed in some rerun.
  package var hasPassed: Bool { bounds.passing >= 0 }
  /// Whether the violation shows without any fault.
  package var needsNoFault: Bool { bounds.failing == 0 }

  /// Whether the reruns leave it open that a fault is the deciding one.
  package func admits(_ entry: Int) -> Bool {
    struck[max(0, bounds.passing)..<bounds.failing].contains(entry)
  }

  /// Whether the reruns show that the violation does not need a fault.
  package func clears(_ entry: Int) -> Bool {
    entry != deciding && (isEnoughAlone == true || !struck[..<bounds.failing].contains(entry))
  }
}

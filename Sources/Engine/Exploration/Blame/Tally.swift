extension Ablation {
  /// A sequential sign test on pairs of runs: the same randomness, with and without a fault.
  ///
  /// A pair in which only the run with the fault fails scores +1, the reverse scores -3, and the fault
  /// is blamed at a score of 8. If the fault does not raise the failure rate, the first is no likelier
  /// than the second. Then 1.839 to the power of the score is a supermartingale, and by Ville's
  /// inequality the score ever reaches 8 with a probability below 1.839⁻⁸ < 1 %, whenever sampling stops.
  package struct Tally: Codable, Hashable, Sendable {
    private static let scoreToBlame: Int = 8
    private static let penalty: Int = 3
    /// `needed` says "never without", so it is put to the test beyond the decision.
    private static let hitsToSettle: Int = 16
    /// So many failures without the fault clear it if they are at least half of those with it.
    private static let fewHitsToClear: Int = 4
    /// So many clear it in any case.
    private static let hitsToClear: Int = 12

    /// The number of pairs; the finding's own run is not among them, as it was chosen for failing.
    package private(set) var tries: Int = 0
    /// In how many the violation shows with the fault.
    package private(set) var with: Int = 0
    /// In how many it shows without the fault.
    package private(set) var without: Int = 0
    /// In how many the run without the fault ends in another violation, which may hide this one.
    package private(set) var masked: Int = 0
    /// Whether some run outside these pairs shows the violation without the fault.
    package internal(set) var hasCounterexample: Bool = false
    private var score: Int = 0

    /// Creates a test without pairs.
    package init() {}

    /// Counts a pair of runs.
    package mutating func add(with control: Effect, without treated: Effect) {
      tries += 1
      if control == .same { with += 1 }
      if treated == .same { without += 1 }
      if case .other = treated { masked += 1 }
      if control == .same, treated != .same { score += 1 }
      if control != .same, treated == .same { score -= Self.penalty }
    }

    /// What follows from the pairs so far.
    package var role: Role {
      if score >= Self.scoreToBlame {
        let showsWithout: Bool = without > 0 || hasCounterexample
        return Role.isNeeded(recursWith: true, mayShowWithout: showsWithout) ? .needed : .likelier
      }
      let isAsOften = without >= Self.fewHitsToClear && 2 * without > with
      return isAsOften || without >= Self.hitsToClear ? .needless : .unclear
    }

    /// Whether more pairs are of no use.
    var isSettled: Bool { role == .needed ? with >= Self.hitsToSettle : role != .unclear }
  }
}

extension Ablation.Role {
  /// Whether the violation was shown to depend on the fault.
  package var isBlamed: Bool { self == .needed || self == .likelier }
}

/// Shrinks the thread stalls of a failing run to those that the failure needs, by delta debugging.
///
/// A stall is a time for which the supervisor keeps a thread from running. Reruns omit ever smaller groups of stalls.
package struct StallCheck<Stall> {
  /// Reruns the seed with only some stalls allowed, and returns those that occurred and whether the violation shows.
  ///
  /// It returns nil once the budget is spent, which ends the search.
  package typealias Rerun = (_ allowed: [Stall]) -> (stalls: [Stall], shows: Bool)?

  /// The fewest stalls with which the violation has shown, the shortest first.
  package private(set) var kept: [Stall]
  /// How many reruns were made.
  package private(set) var runs: Int = 0
  /// Whether the search has finished, so that the violation disappears if any one of the kept stalls is omitted.
  package private(set) var isMinimal: Bool = false

  /// Runs the search.
  ///
  /// `isShorter` orders stalls by their length.
  package init(of stalls: [Stall], orderedBy isShorter: (Stall, Stall) -> Bool, by rerun: Rerun) {
    // Long stalls matter most often, so the short ones are omitted first.
    kept = stalls.sorted(by: isShorter)
    var size: Int = kept.count
    while !kept.isEmpty {
      var (start, hasShrunk): (Int, Bool) = (0, false)
      while start < kept.count {
        let rest: [Stall] = Array(kept.prefix(start) + kept.dropFirst(start + size))
        guard !rest.isEmpty || runs == 0 else { break }
        guard let (met, shows) = rerun(rest) else { return }
        runs += 1
        if shows {
          (kept, hasShrunk) = (met.sorted(by: isShorter), true)
        } else {
          start += size
        }
      }
      if size == 1, !hasShrunk { break }
      size = (min(size, kept.count) + 1) / 2
    }
    isMinimal = true
  }

  /// Whether some stalls are kept, and each of them is needed.
  package var isNeeded: Bool {
    Ablation.Role.isNeeded(recursWith: !kept.isEmpty, mayShowWithout: !isMinimal)
  }
}

/// Shrinks the thread stalls of a failing run to those that the failure needs, by delta debugging.
///
/// A stall is a period in which Orrery deliberately keeps a thread from running, to provoke a race. Reruns omit ever
/// smaller groups of stalls.
package struct StallCheck<Stall> {
  /// Repeats the run with only some stalls allowed, and returns the stalls that occurred and whether the violation did.
  ///
  /// It returns nil once no more reruns are allowed, which ends the search.
  package typealias Rerun = (_ allowed: [Stall]) -> (stalls: [Stall], shows: Bool)?

  /// The smallest set of stalls found with which the violation still occurs, the shortest stall first.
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

  /// Whether the violation was shown to need thread stalls: `kept` is not empty, and none of them can be omitted.
  package var isNeeded: Bool {
    Ablation.Role.isNeeded(recursWith: !kept.isEmpty, mayShowWithout: !isMinimal)
  }
}

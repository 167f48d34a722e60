import Determinism
import ProtocolKit

/// The rule of a barrier's liveness.
enum BarrierRule: Int, RuleName {
  case opens

  var rule: Rule {
    switch self {
    case .opens:
      Rule(
        "barrier-opens", "after the faults heal, members pass one barrier after another",
        because: "A barrier that never opens is safe, and stops every member for good.")
    }
  }
}

/// Whether a barrier still moves when a run ends; `progress` cannot tell, as members may wait for each other.
struct BarrierRules: RuleKeeper {
  var counts: RuleCounts<BarrierRule> = RuleCounts()
  /// The setting because of which nothing is promised.
  var excuse: String?
  private let isBarrier: Bool
  private let bound: Nanoseconds
  private var furthest: Int64 = 0
  private var isHealed: Bool = false
  /// The later of the heal and the last passage; nil until the instant is known.
  private var movedAt: Instant?

  init(_ workload: RecipeWorkload) {
    isBarrier = workload.recipe == .barrier
    bound = workload.bound + workload.thinkLongest
  }

  var caveats: Caveats {
    var caveats = Caveats()
    if !isBarrier { caveats.absent = [BarrierRule.opens.rule.slug] }
    if isBarrier, let excuse { caveats.waive([BarrierRule.opens], by: excuse) }
    return caveats
  }

  mutating func reach(_ door: Int64) {
    if door > furthest { (furthest, movedAt) = (door, nil) }
  }

  mutating func heal() { (isHealed, movedAt) = (true, nil) }

  mutating func settle(at now: Instant) { movedAt = movedAt ?? now }

  mutating func judgeEnd(at end: Instant) throws(InvariantViolation) {
    guard isBarrier, isHealed, excuse == nil, let movedAt else { return }
    let door = Subject(door: furthest)
    try require(
      .opens, that: end - movedAt <= bound, otherwise: "a barrier did not open",
      detail: "no member has passed the \(door) since \(movedAt)")
  }
}

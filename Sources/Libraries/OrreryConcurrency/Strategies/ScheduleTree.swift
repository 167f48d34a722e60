/// One path through the tree of all schedules, which is searched depth first without keeping states.
final class ScheduleTree: Strategy {
  /// How many choices of a run are enumerated.
  static let depthLimit: Int = 1_000

  /// Which of how many jobs is taken, counted from the plain pick.
  private var path: [(taken: Int, count: Int)]
  private let preemptionBound: Int
  private var depth: Int = 0
  private var preemptions: Int = 0
  /// Past the depth limit a run must still be fair, or a loop that polls would never end.
  private let beyond: RandomStrategy = RandomStrategy(seed: 0)

  private(set) var isTooDeep: Bool = false
  private var sawOtherJobs: Bool = false

  init(preemptionBound: Int?) {
    (path, self.preemptionBound) = ([], preemptionBound ?? .max)
  }

  /// The same path, for another run.
  init(repeating other: ScheduleTree) {
    (path, preemptionBound) = (other.path, other.preemptionBound)
  }

  /// Whether the run that has ended left its path, which only code that is not deterministic does.
  var hasDiverged: Bool { sawOtherJobs || depth < path.count }

  func pick(in scheduler: Scheduler) -> Int {
    guard depth < Self.depthLimit else {
      isTooDeep = true
      return beyond.pick(in: scheduler)
    }
    let isPreemption: Bool = scheduler.continuingJob != nil || scheduler.running.hasYielded
    let count: Int = isPreemption && preemptions >= preemptionBound ? 1 : scheduler.ready.count
    if depth == path.count { path.append((0, count)) }
    if path[depth].count != count { sawOtherJobs = true }
    let taken: Int = path[depth].taken
    depth += 1
    if taken > 0, isPreemption { preemptions += 1 }
    return (scheduler.plainPick + taken) % scheduler.ready.count
  }

  /// Turns to the next schedule; false if there is none.
  func advance() -> Bool {
    (depth, preemptions) = (0, 0)
    while let last = path.popLast() {
      guard last.taken + 1 < last.count else { continue }
      path.append((last.taken + 1, last.count))
      return true
    }
    return false
  }
}

import Determinism
import ProtocolKit
import Simulation

/// Notices when the faults of the preset `production` make applications exit, so that the nemesis can ease off.
///
/// An exit cures whatever was stuck, as any restart does, and so hides bugs. A crash loop costs much time and shows
/// nothing new.
struct ExitTracker {
  /// How long after its end a fault can still be blamed for an exit, since a program takes a while to notice a failure
  /// and give up.
  private static let blameWindow: Nanoseconds = .seconds(1)
  /// Each exit shifts the intensity of the blamed kind right by this many bits, which leaves a quarter.
  ///
  /// So a kind soon stops once it is known to end an application.
  private static let dampingShift: Int = 2

  /// The preset's faults that may still be in effect, each with its index in the plan.
  private var placed: [(number: Int, entry: FaultPlan.Entry)] = []
  /// For each exit so far, the kind of fault that was blamed for it.
  private var fatal: [FaultKind] = []
  /// The spared nodes that were ready at the last call of `noteExits`.
  private var ready: [NodeID] = []

  /// Records entries that are about to be appended to the plan.
  mutating func note(_ entries: [FaultPlan.Entry], addedTo plan: FaultPlan) {
    placed += zip(plan.entries.count..., entries).map { ($0, $1) }
  }

  /// Lowers the intensity of a kind for each exit that was blamed on it; all kinds that restart a node count as one.
  func damped(_ intensity: UInt64, of kind: FaultKind) -> UInt64 {
    let isRestart: Bool = kind.has(.endsProcesses)
    let exits: Int = fatal.count { $0 == kind || isRestart && $0.has(.endsProcesses) }
    return intensity >> (Self.dampingShift * exits)
  }

  /// Blames a recent fault for each spared node that has exited since the last call.
  mutating func noteExits(among spared: [HostedNode], at now: Instant) {
    placed.removeAll { $0.entry.begins + $0.entry.lasts + Self.blameWindow < now }
    for node in spared where ready.contains(node.id) && node.startTime != nil {
      let faults: [Fault] = placed.filter { $0.entry.begins <= now }.map(\.entry.fault)
      if let fault = faults.last(where: \.isDowntime) ?? faults.last { fatal.append(fault.kind) }
    }
    ready = spared.filter { $0.state == .ready }.map { $0.id }
  }

  /// If an application exits at each start, returns the plan indices of the faults that may keep it from starting,
  /// which are then to end.
  mutating func endCrashLoop(among targets: Targets, at now: Instant) -> [Int] {
    let isLooping: Bool = targets.cluster.servers.contains {
      $0.failsAtEachStart && $0.startTime != nil && !targets.isDependency($0)
    }
    guard isLooping else { return [] }
    let ended: [Int] = placed.filter { _, entry in
      entry.begins < now && now + Placement.delay < entry.begins + entry.lasts
        && entry.fault.holdsUpWork
    }.map(\.number)
    placed.removeAll { ended.contains($0.number) }
    return ended
  }
}

import Determinism
import ProtocolKit
import Simulation

/// What the faults of the preset `production` do to applications that exit when their dependencies fail.
///
/// Such an exit cures whatever was stuck, as any restart does, and a crash loop is dear and shows nothing new.
struct Fallout {
  /// The preset's faults that may still be in effect, with their places in the plan.
  private var placed: [(number: Int, entry: FaultPlan.Entry)] = []
  /// The kind that was to blame for each exit.
  private var fatal: [FaultKind] = []
  private var ready: [NodeID] = []

  mutating func note(_ entries: [FaultPlan.Entry], addedTo plan: FaultPlan) {
    placed += zip(plan.entries.count..., entries).map { ($0, $1) }
  }

  /// Each exit leaves a quarter of the intensity of its kind; all restarts of a dependency count as one kind.
  func damped(_ intensity: UInt64, of kind: FaultKind) -> UInt64 {
    let isRestart: Bool = Targets.restarts.contains(kind)
    let exits: Int = fatal.count { $0 == kind || isRestart && Targets.restarts.contains($0) }
    return intensity >> (2 * exits)
  }

  /// Blames a fault for each of the nodes that has exited since the last look.
  mutating func watch(_ spared: [HostedNode], at now: Instant) {
    placed.removeAll { $0.entry.begins + $0.entry.lasts + .seconds(1) < now }
    for node in spared where ready.contains(node.id) && node.startTime != nil {
      let faults: [Fault] = placed.filter { $0.entry.begins <= now }.map(\.entry.fault)
      if let fault = faults.last(where: \.isDowntime) ?? faults.last { fatal.append(fault.kind) }
    }
    ready = spared.filter { $0.state == .ready }.map { $0.id }
  }

  /// The places of the faults that are to end, since an application cannot start while they last.
  mutating func endCrashLoop(among targets: Targets, at now: Instant) -> [Int] {
    let isLooping: Bool = targets.cluster.servers.contains {
      $0.failsAtEachStart && $0.startTime != nil && !targets.isDependency($0)
    }
    guard isLooping else { return [] }
    let ended: [Int] = placed.filter { _, entry in
      entry.begins < now && now + Placement.delay < entry.begins + entry.lasts
        && (Targets.blocking + [.crash, .powerLoss, .gracefulStop]).contains(entry.fault.kind)
    }.map(\.number)
    placed.removeAll { ended.contains($0.number) }
    return ended
  }
}

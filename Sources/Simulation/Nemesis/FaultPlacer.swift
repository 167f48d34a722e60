package import Determinism
package import ProtocolKit

/// A nemesis that belongs to the hosts of real servers, and so sees their disks and processes.
///
/// It may affect a run only through its placements, since a script of those must give the same run.
package protocol FaultPlacer: AnyObject, Sendable {
  /// Asked after every handler until the heal, and at each `Placement.wake`; nil if it has nothing to do.
  func place(at now: Instant, in plan: FaultPlan) -> Placement?
}

/// Hosts that have a `FaultPlacer`.
package protocol PlacingHosts {
  func makePlacer(for scope: PlacerScope) -> any FaultPlacer
}

/// What a `FaultPlacer` changes in the plan at one instant.
package struct Placement {
  /// From a cue to its faults, so that the handler at the cue ends first.
  package static let delay: Nanoseconds = Move.delay

  /// They are appended to the plan, and begin at least `delay` later.
  package var entries: [FaultPlan.Entry] = []
  /// The places in the plan of placed faults that have begun, and are to end after `delay`.
  package var ended: [Int] = []
  package var wake: Instant?

  package init() {}
}

/// What a scenario allows a `FaultPlacer` to do.
package struct PlacerScope: Sendable {
  package let profile: FaultProfile
  package let cluster: ClusterShape
  package let healsAt: Instant
  /// The length of the chaos phase, or its usual length if a test ends it.
  package let span: Nanoseconds
  /// The random power losses that the seed has drawn, which wait for unsynced data.
  package let waiting: [FaultPlan.Entry]
  /// The source of all its choices.
  package let draw: Draw

  /// Nil if the scenario does not have the kind, or the system does not promise to survive it.
  package func entry(of kind: FaultKind) -> FaultProfile.Entry? {
    profile.contract?.kinds.contains(kind) ?? true ? profile.entry(of: kind) : nil
  }

  /// A fault of one node, with the scenario's parameters; nil if the node is no victim of that kind.
  package func fault(_ kind: FaultKind, at node: NodeID, by draw: Draw) -> Fault? {
    guard let source = entry(of: kind), source.victims.contains(node) else { return nil }
    let aimed: FaultProfile.Entry = FaultProfile.Entry(
      parameters: source.parameters, rhythm: source.rhythm, victims: [node])
    let time: FaultTime = FaultTime(begins: .start, drawn: span, end: healsAt, bounds: span...span)
    let occasion: FaultOccasion = FaultOccasion(
      entry: aimed, cluster: cluster, domains: [[node]], time: time)
    return kind.type.draw(occasion, by: draw).first?.fault
  }

  /// The fault that a script with these keys asks for.
  package func fault(_ kind: FaultKind, with keys: [(name: String, value: ParameterValue)]) -> Fault
  {
    kind.fault(keys, in: cluster)
  }

  /// Whether an entry stays within `assumes`, and within `max_down` unless it is exempt from that.
  package func admits(_ entry: FaultPlan.Entry, beside others: [FaultPlan.Entry], isExempt: Bool)
    -> Bool
  {
    guard entry.begins < healsAt, profile.contract?.permits(entry.fault) ?? true else {
      return false
    }
    let budgets: [DownBudget] = [isExempt ? nil : profile.maxDown, profile.contract?.maxDown]
      .compactMap(\.self)
    guard !budgets.isEmpty, let own = entry.downtime(in: cluster, until: healsAt) else {
      return true
    }
    let down: [NodeID] = others.compactMap { $0.downtime(in: cluster, until: healsAt) }
      .filter { $0.begins <= own.ends && own.begins <= $0.ends }.map(\.server)
    return budgets.allSatisfy { !cluster.exceeds($0, down: down + [own.server]) }
  }
}

extension FaultProfile {
  /// Whether some faults are placed during a run, so that only the run tells its plan.
  package var placesFaults: Bool { nemesis == .adaptive || awaitsUnsyncedData }

  /// Whether random power losses of servers wait for unsynced data; those of a whole domain keep their instant.
  var awaitsUnsyncedData: Bool {
    guard hasHosts, nemesis == .random, let entry = entry(of: .powerLoss) else { return false }
    return FaultScope(of: entry.parameters.values) != .domain
  }

  func isWaiting(_ drawn: FaultPlan.Entry, in cluster: ClusterShape) -> Bool {
    hasHosts && drawn.fault.kind == .powerLoss && awaitsUnsyncedData
      && drawn.fault.victims.allSatisfy(cluster.isServer)
  }
}

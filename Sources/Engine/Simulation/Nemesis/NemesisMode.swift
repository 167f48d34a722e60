import Determinism
import ProtocolKit

/// Who places the partitions, clogs, crashes, power losses, pauses and disk stalls of a profile.
package enum NemesisMode: String, Hashable, Sendable, CaseIterable {
  /// The seed draws them before the run.
  case random
  /// A `Nemesis` places them during the run.
  case adaptive
  /// The script holds those that a `Nemesis` has placed.
  case scripted
}

extension FaultKind {
  /// The kinds that an adaptive nemesis places.
  package static let adaptive: [FaultKind] =
    [.cut, .clog, .crash, .powerLoss, .pause, .stalledDisk] + allCases.filter(\.needsHosts)
}

extension FaultProfile {
  /// Whether some faults are placed during a run, so that only the run tells its plan.
  package var placesFaults: Bool { nemesis == .adaptive || hasPlacer }

  /// The kinds that only the nemesis of a preset places; nil without one.
  package var kindsOfNemesis: [FaultKind]? { adversarialKinds ?? productionKinds }

  var hasPlacer: Bool { kindsOfNemesis != nil || awaitsUnsyncedData }

  /// Whether random power losses of servers wait for unsynced data; those of a whole domain keep their instant.
  var awaitsUnsyncedData: Bool {
    guard hasHosts, nemesis == .random, let entry = entry(of: .powerLoss) else { return false }
    return FaultScope(of: entry.parameters.values) != .domain
  }

  func isWaiting(_ drawn: FaultPlan.Entry, in cluster: ClusterShape) -> Bool {
    hasHosts && drawn.fault.kind == .powerLoss && awaitsUnsyncedData
      && drawn.fault.victims.allSatisfy(cluster.isServer)
  }

  /// Whether an adaptive nemesis takes an entry over.
  package func isAdaptive(_ entry: Entry, in cluster: ClusterShape) -> Bool {
    if let kindsOfNemesis { return kindsOfNemesis.contains(entry.parameters.kind) }
    return nemesis == .adaptive && FaultKind.adaptive.contains(entry.parameters.kind)
      && isPlaceable(entry, in: cluster)
  }

  /// A nemesis aims at servers and quorums, so faults of clients alone or of whole domains are not its own.
  func isPlaceable(_ entry: Entry, in cluster: ClusterShape) -> Bool {
    let (kind, values): (FaultKind, ParameterValues) = (
      entry.parameters.kind, entry.parameters.values
    )
    guard contract?.kinds.contains(kind) ?? true else { return false }
    guard kind != .cut else { return (values["shapes"] as [String]).contains { $0 != "zone" } }
    return kind == .clog
      || FaultScope(of: values) != .domain && entry.victims.contains(where: cluster.isServer)
  }

  func entry(of kind: FaultKind) -> Entry? { entries.first { $0.parameters.kind == kind } }

  /// The fault by which all servers restart at once: a power loss if the profile allows one.
  package func fullRestart(of cluster: ClusterShape) -> Entry? {
    [FaultKind.powerLoss, .crash].filter { contract?.kinds.contains($0) ?? true }.compactMap(entry)
      .first { $0.victims.contains(where: cluster.isServer) }
  }

  /// Whether the system promises to survive that all victims of an entry are down at once.
  package func assumesFullRestart(by entry: Entry, of cluster: ClusterShape) -> Bool {
    contract.map { !cluster.exceeds($0.maxDown, down: entry.victims.filter(cluster.isServer)) }
      ?? true
  }

  /// In half of the runs, takes all servers down just before the heal, so that the last reads see only
  /// what is on their disks.
  func finalRestart(
    of cluster: ClusterShape, within span: Nanoseconds, by randomness: Randomness
  ) -> [FaultPlan.Entry] {
    guard restartsAll, span > .zero, let entry = fullRestart(of: cluster),
      randomness.draw(.faultPlan, Nemesis.key + 1).happens(.percent(50))
    else { return [] }
    let lasts: Nanoseconds = max(min(entry.rhythm.shortest, span / 4), Nanoseconds(1))
    return entry.victims.filter(cluster.isServer).map { node in
      FaultPlan.Entry(
        begins: .start + (span - lasts), lasts: lasts,
        fault: entry.parameters.kind.fault(at: node, in: cluster))
    }
  }
}

extension FaultKind {
  /// The fault that a script with these keys asks for, so that a capsule can say it again.
  func fault(_ keys: ScriptedValues, in cluster: ClusterShape) -> Fault {
    let script = FaultScript(
      values: ParameterValues(keys, of: scripted), begins: .start, lasts: .zero, chaosEnds: .start,
      cluster: cluster)
    guard let entries = try? self.script(script), entries.count == 1 else {
      preconditionFailure("no script can ask for this \(self)")
    }
    return entries[0].fault
  }

  func fault(at node: NodeID, in cluster: ClusterShape) -> Fault {
    fault([("node", .node(node))], in: cluster)
  }
}

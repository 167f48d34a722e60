import Determinism
import ProtocolKit

/// What decides when the faults of a profile happen.
///
/// It is chosen once, when a scenario is read.
package enum NemesisMode: Hashable, Sendable {
  /// The seed draws all faults before the run.
  case random
  /// The seed draws all faults before the run, but each power loss of a real server waits for unsynced data.
  case waitingPowerLosses
  /// A `Nemesis` places the kinds in `FaultKind.adaptive` during the run.
  case adaptive
  /// The scenario's script holds the faults that a nemesis placed in an earlier run.
  case scripted
  /// The nemesis of the preset `adversarial` places these kinds, and the seed draws the others.
  case adversarial(kinds: [FaultKind])
  /// The nemesis of the preset `production` places these kinds, and the seed draws the others.
  case production(kinds: [FaultKind])
}

extension FaultKind {
  /// The kinds that an adaptive nemesis places.
  package static let adaptive: [FaultKind] =
    [.cut, .clog, .crash, .powerLoss, .pause, .stalledDisk] + allCases.filter(\.needsHosts)

  /// The kinds by which a nemesis restarts all servers at once, the preferred one first.
  package static let fullRestarts: [FaultKind] = [.powerLoss, .crash]
}

extension FaultProfile {
  /// Whether some faults are placed during a run, so that only the run tells its plan.
  package var placesFaults: Bool { nemesis != .random && nemesis != .scripted }

  /// The kinds that only the nemesis of a preset places; nil if the profile has no such nemesis.
  package var kindsOfNemesis: [FaultKind]? {
    switch nemesis {
    case .adversarial(let kinds), .production(let kinds): kinds
    case .random, .waitingPowerLosses, .adaptive, .scripted: nil
    }
  }

  /// Whether the profile has power losses of single nodes.
  ///
  /// Only those can wait for unsynced data, since the nodes of a failure domain must lose power at one instant.
  package var hasPowerLossesOfSingleNodes: Bool {
    entry(of: .powerLoss).map { FaultScope(of: $0.parameters.values) != .domain } ?? false
  }

  /// Whether a drawn fault is a power loss that is held back until its server has unsynced data.
  func isWaiting(_ drawn: FaultPlan.Entry, in cluster: ClusterShape) -> Bool {
    switch nemesis {
    case .waitingPowerLosses, .production:
      drawn.fault.kind == .powerLoss && hasPowerLossesOfSingleNodes
        && drawn.fault.victims.allSatisfy(cluster.isServer)
    case .random, .adaptive, .scripted, .adversarial: false
    }
  }

  /// Whether the nemesis may take down more servers than `maxDown` allows, as `restart_all` asks of it.
  var isNemesisUnbounded: Bool {
    switch nemesis {
    case .adaptive, .adversarial: restartsAll
    case .random, .waitingPowerLosses, .scripted, .production: false
    }
  }

  /// Whether a nemesis places the faults of an entry during the run, so that the seed does not draw them.
  package func isAdaptive(_ entry: Entry, in cluster: ClusterShape) -> Bool {
    if let kindsOfNemesis { return kindsOfNemesis.contains(entry.parameters.kind) }
    return nemesis == .adaptive && suitsAdaptiveNemesis(entry, in: cluster)
  }

  /// Whether an adaptive nemesis could place the faults of an entry.
  package func suitsAdaptiveNemesis(_ entry: Entry, in cluster: ClusterShape) -> Bool {
    FaultKind.adaptive.contains(entry.parameters.kind) && isPlaceable(entry, in: cluster)
  }

  /// A nemesis aims at servers and quorums, so faults of clients alone or of whole domains are not its own.
  func isPlaceable(_ entry: Entry, in cluster: ClusterShape) -> Bool {
    let (kind, values): (FaultKind, ParameterValues) = (
      entry.parameters.kind, entry.parameters.values
    )
    guard contract?.kinds.contains(kind) ?? true else { return false }
    guard kind != .cut else { return (values["shapes"] as [String]).contains { $0 != "zone" } }
    return kind.layer == .links
      || FaultScope(of: values) != .domain && entry.victims.contains(where: cluster.isServer)
  }

  func entry(of kind: FaultKind) -> Entry? { entries.first { $0.parameters.kind == kind } }

  /// The fault by which all servers restart at once: a power loss if the profile allows one.
  package func fullRestart(of cluster: ClusterShape) -> Entry? {
    FaultKind.fullRestarts.filter { contract?.kinds.contains($0) ?? true }.compactMap(entry)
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

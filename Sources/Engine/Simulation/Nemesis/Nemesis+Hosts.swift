import Determinism
import ProtocolKit

extension Nemesis {
  /// Adds to a move one of the faults that only real servers have, at the server of the cue if it may hit that.
  ///
  /// A kind is chosen the more often, the more often the scenario asks for it.
  mutating func strike(at actor: NodeID, from begins: Instant, by draw: Draw) -> [FaultPlan.Entry] {
    let entries: [FaultProfile.Entry] = profile.entries.filter(\.parameters.kind.needsHosts)
    guard let rarest = entries.map(\.rhythm.every.count).max() else { return [] }
    let options: [(FaultProfile.Entry, UInt64)] = entries.map {
      ($0, UInt64(min(rarest / $0.rhythm.every.count, 100)))
    }
    guard let source = choose(from: options, topic: 10, by: draw) else { return [] }
    let aimed: FaultProfile.Entry = FaultProfile.Entry(
      parameters: source.parameters, rhythm: source.rhythm,
      victims: source.victims.contains(actor) && draw.purpose(47).happens(.percent(75))
        ? [actor] : source.victims)
    let bounds: ClosedRange<Nanoseconds> = source.rhythm.shortest...source.rhythm.longest
    let time: FaultTime = FaultTime(
      begins: begins, drawn: draw.purpose(48).between(bounds), end: healsAt, bounds: bounds)
    let occasion: FaultOccasion = FaultOccasion(
      entry: aimed, cluster: cluster, domains: profile.domains, time: time)
    return source.parameters.kind.type.draw(occasion, by: draw.purpose(49)).filter { admit($0) }
  }

  /// Whether the budgets allow a fault; if so, its downtime counts from now on.
  private mutating func admit(_ entry: FaultPlan.Entry) -> Bool {
    guard isPermitted(entry.fault) else { return false }
    guard let time = entry.downtime(in: cluster, until: healsAt) else { return true }
    let down: [NodeID] = downtimes.filter { $0.begins <= time.ends }.map(\.server) + [time.server]
    let budgets: [DownBudget] = [profile.maxDown, profile.contract?.maxDown].compactMap(\.self)
    guard budgets.allSatisfy({ !cluster.exceeds($0, down: down) }) else { return false }
    downtimes.append(time)
    return true
  }
}

import Determinism
import ProtocolKit
import Simulation

/// Holds each random power loss back until its server has unsynced data, since most instants have none to lose.
///
/// One thread runs it.
final class WaitingPowerLosses: FaultPlacer, @unchecked Sendable {
  private static let longestWait: Nanoseconds = .seconds(2)

  private let cluster: Cluster
  private let lookout: Lookout
  private let scope: PlacerScope
  private let patience: Nanoseconds
  /// In order of time; the wait of each begins at `since`, which moves on while its server is down.
  private var waiting: [(entry: FaultPlan.Entry, since: Instant)]
  private var wake: Instant = .start
  /// When the last one has begun.
  private var settled: Instant = .start
  private var draws: UInt64 = 0

  init(in cluster: Cluster, watchedBy lookout: Lookout, within scope: PlacerScope) {
    (self.cluster, self.lookout, self.scope) = (cluster, lookout, scope)
    patience = min(scope.entry(of: .powerLoss)?.rhythm.every ?? .zero, Self.longestWait)
    waiting = scope.waiting.map { ($0, $0.begins) }
  }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let sightings: [Sighting] = lookout.takeSightings()
    guard cluster.started != nil, now > settled else { return nil }
    var placement: Placement = Placement()
    var seen: [NodeID] = []
    for place in waiting.prefix(while: { $0.entry.begins <= now }).indices {
      let server: NodeID = waiting[place].entry.fault.victims[0]
      if !cluster[server].hasProgram { waiting[place].since = now }
      guard !seen.contains(server), cluster[server].hasProgram else { continue }
      seen.append(server)
      guard let entry = strike(place, after: sightings, at: now, in: plan) else { continue }
      (placement.entries, settled) = ([entry], entry.begins)
      waiting.remove(at: place)
      break
    }
    if wake <= now, let next = waiting.indices.map(deadline).filter({ $0 > now }).min() {
      (wake, placement.wake) = (next, next)
    }
    return placement.entries.isEmpty && placement.wake == nil ? nil : placement
  }

  private func deadline(of place: Int) -> Instant {
    let since: Instant = waiting[place].since
    return since + min(patience, (scope.healsAt - since) / 2)
  }

  /// Only a rare state ends the first three quarters of the wait, and any unsynced data the last.
  private func strike(
    _ place: Int, after sightings: [Sighting], at now: Instant, in plan: FaultPlan
  ) -> FaultPlan.Entry? {
    let (drawn, since): (FaultPlan.Entry, Instant) = waiting[place]
    var chosen: DiskState?
    for sighting in sightings where sighting.server == drawn.fault.victims[0] {
      guard case .disk(let state) = sighting.kind, state.isUnsynced else { continue }
      draws += 1
      let isLate: Bool = (now - since) * 4 >= (deadline(of: place) - since) * 3
      let draw: Draw = scope.draw.purpose(draws)
      if isLate || state.isChosen(afterPassing: state.isRare ? 16 : 0, by: draw) { chosen = state }
    }
    guard chosen != nil || now >= deadline(of: place) else { return nil }
    let begins: Instant = now + Placement.delay
    let entry: FaultPlan.Entry = FaultPlan.Entry(
      begins: begins, lasts: min(drawn.lasts, scope.healsAt - begins), fault: drawn.fault)
    guard scope.admits(entry, beside: plan.happening.map(\.entry), isExempt: false) else {
      waiting[place].since = now
      return nil
    }
    if let chosen { lookout.diskStates.noteStrike(at: chosen) }
    return entry
  }
}

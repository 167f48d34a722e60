import Determinism
import ProtocolKit
import Simulation

/// Holds each random power loss back until its server has unsynced data, since most instants have none to lose.
///
/// One thread runs it.
final class WaitingPowerLosses: FaultPlacer, @unchecked Sendable {
  private struct Loss {
    let drawn: FaultPlan.Entry
    /// When its wait began; that moves on while its server is down.
    var since: Instant
    /// It happens then whatever the state of its server, so that no drawn fault is dropped.
    let latest: Instant

    var server: NodeID { drawn.fault.victims[0] }
  }

  private let cluster: Cluster
  private let lookout: Lookout
  private let scope: PlacerScope
  private let patience: Nanoseconds
  private let dice: Dice
  /// Both in order of time.
  private var future: ArraySlice<FaultPlan.Entry>
  private var due: [Loss] = []
  private var wake: Instant = .start
  /// When the last one has begun.
  private var settled: Instant = .start

  init(in cluster: Cluster, watchedBy lookout: Lookout, within scope: PlacerScope) {
    (self.cluster, self.lookout, self.scope) = (cluster, lookout, scope)
    patience = min(scope.entry(of: .powerLoss)?.rhythm.every ?? .zero, .seconds(2))
    (dice, future) = (Dice(scope.draw), scope.waiting[...])
  }

  /// The times in which those that have not begun may keep their servers down.
  var pending: [FaultPlan.Entry] { future + due.map(reservation) }

  func add(_ drawn: FaultPlan.Entry, at now: Instant, in plan: FaultPlan) {
    due.append(Loss(drawn: drawn, since: now, latest: latest(for: drawn, in: plan)))
  }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let sightings: [Sighting] = lookout.takeSightings()
    let begins: Instant = now + Placement.delay
    guard cluster.started != nil, now > settled, begins < scope.healsAt else { return nil }
    while let drawn = future.first, drawn.begins <= now {
      future.removeFirst()
      add(drawn, at: now, in: plan)
    }
    for place in due.indices where !cluster[due[place].server].hasProgram { due[place].since = now }
    var placement: Placement = Placement()
    if let place = due.firstIndex(where: { isRipe($0, after: sightings, at: now) }) {
      let drawn: FaultPlan.Entry = due.remove(at: place).drawn
      let lasts: Nanoseconds = min(drawn.lasts, scope.healsAt - begins)
      placement.entries = [FaultPlan.Entry(begins: begins, lasts: lasts, fault: drawn.fault)]
      (settled, placement.wake) = (begins, begins + Placement.delay)
      return placement
    }
    guard let next = (due.map(deadline) + future.prefix(1).map(\.begins)).min(),
      wake <= now || next < wake
    else { return nil }
    (wake, placement.wake) = (next, next)
    return placement
  }

  /// How long it can wait without exceeding `max_down` or `first`, or reaching beyond the heal.
  private func latest(for drawn: FaultPlan.Entry, in plan: FaultPlan) -> Instant {
    let others: [FaultPlan.Entry] = plan.entries + pending
    let most: Nanoseconds = max(.zero, scope.healsAt - drawn.begins - drawn.lasts) * 7 / 8
    let delay: Nanoseconds? = (0..<8).lazy.map { min(most, self.patience * 8) / (1 << Int64($0)) }
      .first { delay in
        let whole: FaultPlan.Entry = FaultPlan.Entry(
          begins: drawn.begins, lasts: drawn.lasts + delay, fault: drawn.fault)
        return scope.admits(whole, beside: others, isExempt: false)
      }
    let latest: Instant = drawn.begins + (delay ?? .zero)
    guard let first = scope.entry(of: .powerLoss)?.rhythm.first, drawn.begins <= .start + first
    else { return latest }
    return min(latest, .start + first)
  }

  /// All the time in which it may keep its server down.
  private func reservation(of loss: Loss) -> FaultPlan.Entry {
    let drawn: FaultPlan.Entry = loss.drawn
    return FaultPlan.Entry(
      begins: drawn.begins, lasts: loss.latest - drawn.begins + drawn.lasts, fault: drawn.fault)
  }

  private func deadline(of loss: Loss) -> Instant { min(loss.since + patience, loss.latest) }

  /// Mostly a rare state ends the first three quarters of the wait, and any unsynced data the last.
  private func isRipe(_ loss: Loss, after sightings: [Sighting], at now: Instant) -> Bool {
    guard now < deadline(of: loss) else { return true }
    let isLate: Bool = (now - loss.since) * 4 >= (deadline(of: loss) - loss.since) * 3
    for sighting in sightings where sighting.server == loss.server {
      guard case .disk(let state) = sighting.kind, state.isUnsynced,
        isLate || state.isChosen(afterPassing: state.isRare ? 16 : 0, by: dice.next())
      else { continue }
      lookout.diskStates.noteStrike(at: state)
      return true
    }
    return false
  }
}

import Determinism
import ProtocolKit
import Simulation

/// The nemesis of the preset `production`: each kind comes at its rate, at random times or aimed at a `Moment`.
///
/// One thread runs it.
final class ProductionNemesis: FaultPlacer, @unchecked Sendable {
  /// The kinds whose instant matters; lost replies, HTTP faults and power losses wait for theirs.
  private static let aimed: [FaultKind] = [
    .crash, .gracefulStop, .processKill, .processPause, .pause, .cut, .connectionReset,
    .connectionDrop, .fullDisk, .stalledDisk, .descriptorExhaustion,
  ]
  /// How much likelier a kill is while a child is at work; the application goes on, so that costs no start.
  private static let childKills: Int64 = 4
  /// How many handlers may run during an outage; programs that are busy all through it make it dear.
  private static let outageBudget: Int = 100_000

  private let targets: Targets
  private let incidents: Incidents
  private let powerLosses: WaitingPowerLosses
  private let dice: Dice
  /// With the mean time between two faults of each.
  private let kinds: [(kind: FaultKind, every: Nanoseconds)]
  private let minute: Nanoseconds
  private var mix: RunMix
  private var shares: MomentShares
  private var fallout: Fallout = Fallout()
  private var nextTick: Instant = .start
  private var settled: Instant = .start
  private var isOutageDue: Bool
  private var outage: (number: Int, since: Instant, handlers: Int)?

  init(in cluster: Cluster, with powerLosses: WaitingPowerLosses, within scope: PlacerScope) {
    let watch: MomentWatch = MomentWatch(nodeCount: scope.cluster.nodeCount)
    cluster.lookout?.moments = watch
    self.powerLosses = powerLosses
    dice = Dice(scope.draw.purpose(0))
    targets = Targets(cluster: cluster, watch: watch, scope: scope)
    incidents = Incidents(targets: targets, dice: dice)
    kinds = (scope.profile.productionKinds ?? []).compactMap { kind in
      scope.entry(of: kind).map { (kind, $0.rhythm.every) }
    }
    minute = min(scope.span, .seconds(60))
    mix = RunMix(within: scope, minute: minute, by: dice)
    shares = MomentShares(longest: minute / 12)
    isOutageDue = mix.mix == .outage
  }

  private var cluster: Cluster { targets.cluster }
  private var scope: PlacerScope { targets.scope }
  /// The mean time between two chances for a fault that is not aimed.
  private var tick: Nanoseconds { max(minute / 240, .microseconds(1)) }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let moments: [Moment] = targets.watch.takeMoments()
    guard cluster.started != nil, !cluster.isOver else { return nil }
    if let loss = powerLosses.place(at: now, in: plan) {
      fallout.note(loss.entries, addedTo: plan)
      return loss
    }
    guard now + Placement.delay * 3 < scope.healsAt else { return nil }
    var placement: Placement = Placement()
    if now >= nextTick {
      let applications: [HostedNode] = cluster.servers.filter { !targets.isDependency($0) }
      fallout.watch(applications.filter { mix.spares($0, among: targets, at: now) }, at: now)
      placement.ended = fallout.endCrashLoop(among: targets, at: now)
    }
    for moment in moments where now < mix.period.upperBound {
      let share: Nanoseconds = shares.share(of: moment, at: now)
      placement.entries += strike(at: moment, standingFor: share, now: now, in: plan)
    }
    if now >= nextTick, now < mix.period.upperBound || isOutageDue {
      placement.entries += strike(at: nil, standingFor: tick, now: now, in: plan)
      if now >= mix.period.upperBound, isOutageDue {
        placement.entries = beginOutage(now, in: plan)
      }
      nextTick = now + dice.next().between(tick / 2, tick * 3 / 2)
      placement.wake = nextTick
    }
    if outage == nil { fallout.note(placement.entries, addedTo: plan) }
    placement.ended += endCostlyOutage(at: now)
    return placement
  }

  /// Of a kind that can be aimed, three faults in four are.
  private func strike(
    at moment: Moment?, standingFor time: Nanoseconds, now: Instant, in plan: FaultPlan
  )
    -> [FaultPlan.Entry]
  {
    guard mix.period.contains(now), now > settled, time > .zero else { return [] }
    for (kind, every) in kinds {
      let aimedQuarters: Int64 = Self.aimed.contains(kind) ? 3 : 0
      let part: Nanoseconds = time * (moment == nil ? 4 - aimedQuarters : aimedQuarters) / 4
      // The first draw is for the greatest intensity, since the true one is dearer to compute.
      let (usual, most): (UInt64, UInt64) = RunMix.intensities
      guard dice.next().between(.zero, every) < part * Int64(most / usual),
        dice.next().below(most) < intensity(of: kind),
        let victim = victim(of: kind, at: moment, now: now),
        !isBlocked(kind, at: now, in: plan) || dice.next().below(4) == 0
      else { continue }
      return entries(of: kind, at: victim, on: moment?.link, now: now, in: plan)
    }
    return moment.map { killChild(of: cluster[$0.node], within: time, now: now, in: plan) } ?? []
  }

  private func intensity(of kind: FaultKind) -> UInt64 {
    fallout.damped(mix.intensity(of: kind, among: targets), of: kind)
  }

  private func killChild(
    of node: HostedNode, within time: Nanoseconds, now: Instant, in plan: FaultPlan
  ) -> [FaultPlan.Entry] {
    let (usual, most): (UInt64, UInt64) = RunMix.intensities
    guard let every = kinds.first(where: { $0.kind == .processKill })?.every,
      dice.next().between(.zero, every) < time * Self.childKills * Int64(most / usual),
      dice.next().below(most) < intensity(of: .processKill), targets.hasChildAtWork(node)
    else { return [] }
    return entries(of: .processKill, at: node, on: nil, now: now, in: plan)
  }

  /// Nil as often as it takes to give the best candidate its weight's part of the rate.
  private func victim(of kind: FaultKind, at moment: Moment?, now: Instant) -> HostedNode? {
    let involved: [NodeID]? = moment.map { $0.link.map { [$0.caller, $0.server] } ?? [$0.node] }
    let nodes: [HostedNode] = involved?.map { cluster[$0] } ?? cluster.nodes
    let weights: [UInt64] = nodes.map {
      isSpared($0, from: kind, at: now) ? 0 : targets.weight(of: kind, at: $0)
    }
    guard dice.next().below(Targets.full) < weights.max() ?? 0 else { return nil }
    return dice.next().weighted(weights).map { nodes[$0] }
  }

  private func isSpared(_ node: HostedNode, from kind: FaultKind, at now: Instant) -> Bool {
    Targets.restarts.contains(kind) && mix.spares(node, among: targets, at: now)
  }

  private func isBlocked(_ kind: FaultKind, at now: Instant, in plan: FaultPlan) -> Bool {
    Targets.blocking.contains(kind)
      && plan.entries.contains {
        $0.begins <= now && now < $0.begins + $0.lasts
          && ($0.fault.isDowntime || Targets.blocking.contains($0.fault.kind))
      }
  }

  private func entries(
    of kind: FaultKind, at victim: HostedNode, on link: CallGraph.Link?, now: Instant,
    in plan: FaultPlan
  ) -> [FaultPlan.Entry] {
    let begins: Instant = now + Placement.delay
    // A rolling fault is drawn for all servers.
    let entries: [FaultPlan.Entry] = incidents.entries(of: kind, at: victim, on: link, from: begins)
      .filter { entry in
        let victims: [HostedNode] = kind == .cut ? [] : entry.fault.victims.map { cluster[$0] }
        return admits(entry, in: plan)
          && victims.allSatisfy {
            targets.allows(kind, at: $0) && !isSpared($0, from: kind, at: now)
          }
      }
    guard let first = entries.first else { return [] }
    settled = begins + Placement.delay
    mix.noteFault(of: kind)
    guard kind != .powerLoss || victim.isClient else {
      powerLosses.add(first, at: now, in: plan)
      return []
    }
    guard mix.mix != .oneFault else { return entries }
    return entries + incidents.reconnect(after: kind, at: victim, from: settled)
  }

  private func admits(_ entry: FaultPlan.Entry, in plan: FaultPlan) -> Bool {
    let others: [FaultPlan.Entry] = plan.happening.map(\.entry) + powerLosses.pending
    return scope.admits(entry, beside: others, isExempt: false)
      && Incidents.keepsClockInBounds(entry, after: others)
  }

  /// It is tried again at the next tick if `max_down` forbids it.
  private func beginOutage(_ now: Instant, in plan: FaultPlan) -> [FaultPlan.Entry] {
    let begins: Instant = now + Placement.delay
    let lasts: Nanoseconds = scope.span - (begins - .start) - minute / 12
    guard lasts > .zero, let fault = incidents.outage(among: kinds.map(\.kind)) else { return [] }
    let entry: FaultPlan.Entry = FaultPlan.Entry(begins: begins, lasts: lasts, fault: fault)
    guard admits(entry, in: plan) else { return [] }
    (isOutageDue, outage) = (false, (plan.entries.count, begins, 0))
    return [entry]
  }

  private func endCostlyOutage(at now: Instant) -> [Int] {
    outage?.handlers += 1
    guard let (number, since, handlers) = outage, now - since > minute / 6,
      handlers > Self.outageBudget || cluster.nodes.contains(where: { $0.isInRetryStorm })
    else { return [] }
    outage = nil
    cluster.servers.first?.waive("saw an outage end early, since programs stayed busy through it")
    return [number]
  }
}

import Determinism
import OrreryDrivers
import ProtocolKit
import Simulation

/// The nemesis of the preset `adversarial`: it plays one `Combination` after another.
///
/// One thread runs it.
final class Adversary: FaultPlacer, @unchecked Sendable {
  private typealias Step = Combination.Step

  private static let combinations: [Combination] = Combination.ofStorage + Combination.ofReplication

  private let cluster: Cluster
  private let lookout: Lookout
  private let scope: PlacerScope
  private let dice: Dice
  /// How much this run likes each combination, as in swarm testing; it tires of those that it has played.
  private var likings: [UInt64]
  /// When it stops, so that the closing steps come before the last restart of all and the heal.
  private let end: Instant
  /// Bounds the cost of a run whose servers restart in no time.
  private var combinationsLeft: Int64
  private let striker: Striker
  private var limits: WaitLimits
  private var ambush: Ambush
  private var current: Combination?
  /// It counts as reached if it has placed a fault, and neither `max_down` nor the heal has cut it short.
  private var isWhole: Bool?
  private var steps: ArraySlice<Step> = []
  private var cast: Cast
  private var wait: Wait?
  /// The faults that last until a step ends them, by their places in the plan.
  private var held: [(number: Int, servers: [NodeID])] = []
  /// When the last placement has taken effect.
  private var settled: Instant = .start

  init(in cluster: Cluster, watchedBy lookout: Lookout, within scope: PlacerScope) {
    (self.cluster, self.lookout, self.scope) = (cluster, lookout, scope)
    let dice: Dice = Dice(scope.draw)
    self.dice = dice
    likings = Self.combinations.map { _ in dice.pick(16, 32, 32, 64) }
    end = .start + (scope.healsAt - .start - scope.span / 25)
    combinationsLeft = 20 + (scope.healsAt - .start).count / Nanoseconds.seconds(3).count
    striker = Striker(in: cluster, watchedBy: lookout, within: scope)
    let interval: Nanoseconds? =
      if case .drivers(let workload) = cluster.options.clients { workload.interval } else { nil }
    limits = WaitLimits(within: scope.span, interval: interval)
    ambush = Ambush(by: dice)
    cast = Cast(scope.cluster.servers, by: dice.next())
    // A cluster that has not written yet has bugs of its own.
    steps = dice.pick([], [.wait(.writes(2), .all, .long)], [.wait(.writes(6), .all, .long)])
  }

  private var isInDiskError: Bool { current?.isDiskError == true }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let sightings: [Sighting] = lookout.takeSightings()
    guard cluster.started != nil, !cluster.isOver, now > settled else { return nil }
    guard isWaitOver(after: sightings, at: now) else {
      return springAmbush(after: sightings, at: now, in: plan)
    }
    while let step = nextStep(at: now) {
      if let placement = take(step, at: now, in: plan) { return placement }
    }
    return springAmbush(after: sightings, at: now, in: plan)
  }

  private func isWaitOver(after sightings: [Sighting], at now: Instant) -> Bool {
    guard var waiting = wait else { return true }
    let cue: Sighting? = sightings.first { waiting.isEnded(by: $0, with: dice) }
    guard cue != nil || now >= waiting.deadline || isNeedless(waiting) else {
      wait = waiting
      return false
    }
    if case .disk(let state) = cue?.kind { lookout.diskStates.noteStrike(at: state) }
    if waiting.limit == .failover { limits.learn(failover: cue.map { _ in now - waiting.since }) }
    let winner: NodeID? =
      waiting.cue == .election ? lookout.traffic.ranking(waiting.servers).first : nil
    (cast.actor, wait) = (cue?.server ?? winner ?? cast.actor, nil)
    return true
  }

  /// Whether the servers are ready as awaited, or one has stopped after its disk error.
  private func isNeedless(_ wait: Wait) -> Bool {
    wait.cue == .ready && wait.servers.allSatisfy { cluster[$0].isUp || !cluster[$0].isMember }
      || isInDiskError && wait.limit != .failover
        && wait.servers.contains { !cluster[$0].hasProgram }
  }

  private func nextStep(at now: Instant) -> Step? {
    if now >= end, !isInDiskError, !steps.isEmpty { (steps, isWhole) = ([], false) }
    if let step = steps.popFirst() { return step }
    if let done = current.take() {
      if isWhole == true { cluster.reach.count("combination \(done.name)") }
      // What was lost shows only once the cluster has recovered and served again.
      let ready: Step = .wait(.ready, .all, .long)
      let recovery: [Step] = dice.pick([ready], [ready, .killStuck], [.killStuck, ready])
      // On one server, writes cost little beside a restart, and let its files grow.
      let more: Int = cast[.all].count == 1 ? dice.pick(1, 1, 4, 12) : dice.pick(0, 0, 1, 2)
      let growth: [Step] = more > 0 ? [.wait(.writes(more), .all, .long)] : []
      let maintenance: [Step] = dice.once(in: 6, .flash(.action, .one))
      steps = (recovery + [.wait(.writes(1), .all, .service)] + maintenance + growth)[...]
      return .end(.all)
    }
    if now < end, combinationsLeft > 0 { beginCombination() }
    return steps.popFirst()
  }

  private func beginCombination() {
    combinationsLeft -= 1
    let servers: [NodeID] = arena()
    guard !servers.isEmpty else { return }
    let weights: [UInt64] = zip(Self.combinations, likings).map { combination, liking in
      let weight: UInt64 =
        servers.count > 1 ? combination.weights.cluster : combination.weights.single
      guard weight > 0, combination.needs.allSatisfy({ striker.allows($0, at: servers) }) else {
        return 0
      }
      cluster.reach.expect("combination \(combination.name)")
      return weight * liking
    }
    guard let place = dice.next().weighted(weights) else { return }
    let chosen: Combination = Self.combinations[place]
    likings[place] = max(likings[place] / 2, 8)
    (current, isWhole, steps) = (chosen, nil, chosen.steps(dice)[...])
    cast = Cast(ranking(servers), by: dice.next())
  }

  /// The servers of the next combination: those that the clients use, another group, or all.
  private func arena() -> [NodeID] {
    let members: [NodeID] = cluster.servers.filter {
      $0.isMember && !$0.isGone && $0.state != .finished && !$0.isDoneJob
    }.map { $0.id }
    let role: Int = cluster.options.role(of: cluster.options.servers[0])
    let groups: [[NodeID]] = (scope.cluster.groups.map(\.nodes) + [scope.cluster.roles[role].nodes])
      .map { $0.filter(members.contains) }.filter { $0.count > 1 }
    return dice.next().element(of: groups + [members]) ?? members
  }

  /// The leader, by its log line or else by its traffic, and then the followers, the ready ones first.
  private func ranking(_ servers: [NodeID]) -> [NodeID] {
    let shuffled: [NodeID] = dice.next().permutation(of: servers.count).map { servers[$0] }
    let busiest: [NodeID] = lookout.traffic.ranking(shuffled)
    let leader: NodeID = shuffled.first { cluster.log.isLeader(cluster[$0]) } ?? busiest[0]
    let followers: [NodeID] = dice.pick(busiest, shuffled).filter { $0 != leader }
    return [leader] + followers.filter { cluster[$0].isUp } + followers.filter { !cluster[$0].isUp }
  }

  /// Nil if the next step can follow at once.
  private func take(_ step: Step, at now: Instant, in plan: FaultPlan) -> Placement? {
    var placement: Placement = Placement()
    switch step {
    case .promote: cast.promoteActor()
    case .killStuck:
      let stuck: [NodeID] = cast[.all].filter { isStuck(cluster[$0], at: now) }
      placement.entries = strike(.kill, at: stuck, isBrief: true, now: now, in: plan)
    case .wait(let cue, let part, let limit):
      let next: Wait = Wait(
        cue: cue, servers: cast[part], limit: limit, since: now,
        deadline: min(now + limits.length(of: limit, by: dice), end))
      guard now < end, !isNeedless(next) else { return nil }
      (wait, placement.wake) = (next, next.deadline)
      return placement
    case .end(let part):
      placement.ended = held.filter { $0.servers.allSatisfy(cast[part].contains) }.map(\.number)
    case .resume: placement.ended = held.map(\.number).filter { plan.entries[$0].fault.isPause }
    case .flash(let blow, let part):
      placement.entries = strike(blow, at: cast[part], isBrief: true, now: now, in: plan)
    case .hold(let blow, let part):
      placement.entries = strike(blow, at: cast[part], isBrief: false, now: now, in: plan)
      held += placement.entries.indices.map { (plan.entries.count + $0, cast[part]) }
    }
    if !placement.entries.isEmpty { isWhole = isWhole ?? true }
    held.removeAll { placement.ended.contains($0.number) }
    return settling(placement, at: now)
  }

  private func isStuck(_ server: HostedNode, at now: Instant) -> Bool {
    guard case .starting(let since) = server.state, let boot = cluster.started else { return false }
    let usual: Int64 = max(boot - cluster.options.settling.count, scope.span.count / 40)
    return (now - .start).count + boot - since > 2 * usual
  }

  private func springAmbush(after sightings: [Sighting], at now: Instant, in plan: FaultPlan)
    -> Placement?
  {
    guard now < end, !isInDiskError else { return nil }
    for sighting in sightings {
      let isReady: Bool = cluster[sighting.server].state == .ready
      guard let blow = ambush.blow(after: sighting, isReady: isReady, of: lookout, by: dice) else {
        continue
      }
      var placement: Placement = Placement()
      placement.entries = strike(
        blow, at: [sighting.server], isBrief: true, now: now, in: plan)
      return settling(placement, at: now)
    }
    return nil
  }

  private func strike(
    _ blow: Combination.Blow, at servers: [NodeID], isBrief: Bool, now: Instant, in plan: FaultPlan
  ) -> [FaultPlan.Entry] {
    // The last restart of all would find a killed server before its next sync.
    let isTooLate: Bool = blow == .kill && now + scope.span / 16 > end
    let faults: [Fault] = striker.faults(
      isTooLate ? .powerLoss : blow, at: servers, leader: cast[.leader],
      isForced: isInDiskError && isBrief, by: dice)
    let entries: [FaultPlan.Entry] = striker.entries(
      of: faults, isBrief: isBrief, at: now, in: plan, by: dice)
    if entries.count < faults.count { isWhole = false }
    return entries
  }

  /// Lets the next step wait until a placement has taken effect; nil if that is empty.
  private func settling(_ placement: Placement, at now: Instant) -> Placement? {
    guard !placement.entries.isEmpty || !placement.ended.isEmpty else { return nil }
    settled = placement.entries.last?.begins ?? now + Placement.delay
    lookout.outdateOperations()
    var waking: Placement = placement
    waking.wake = settled + Placement.delay
    return waking
  }
}

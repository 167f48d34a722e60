import Determinism
import OrreryDrivers
import ProtocolKit
import Simulation

/// The nemesis of the preset `adversarial`: it plays one `Combination` of faults after another.
///
/// Between two combinations it ends all faults and waits until the cluster serves writes again. Only the thread of its
/// run calls it.
final class AdversarialNemesis: FaultPlacer, @unchecked Sendable {
  private typealias Step = Combination.Step

  private static let combinations: [Combination] = Combination.ofStorage + Combination.ofReplication

  /// The values from which a run draws its preference for each combination.
  ///
  /// They differ by up to a factor of four, so that runs differ in what they try most, as in swarm testing.
  private static let initialPreferences: [UInt64] = [16, 32, 32, 64]
  /// Playing a combination halves its preference, but not below this value, so that it can still come again.
  private static let leastPreference: UInt64 = 8
  /// No combination begins in the last 1/25 of the chaos phase, which is left for closing steps and the final restart.
  private static let closingDivisor: Int64 = 25
  /// Within 1/16 of the chaos phase before `end`, a kill becomes a power loss.
  ///
  /// The final restart of all servers could otherwise cut the power of a killed server before its next sync, which
  /// correct servers do not promise to survive.
  private static let lateKillDivisor: Int64 = 16
  /// A run has at most this many combinations, and one more for each `timePerCombination` of chaos.
  ///
  /// That bounds the cost of a run whose servers restart in almost no simulated time.
  private static let baseCombinations: Int64 = 20
  /// The length of chaos that allows one combination beyond `baseCombinations`.
  private static let timePerCombination: Nanoseconds = .seconds(3)
  /// How often a combination is drawn at most, while `RestartPrice` declines its restarts.
  ///
  /// The last draw is played all the same. One that restarts a server counts as a combination for each draw; that is
  /// the lot of a single server, which nearly every combination restarts.
  private static let mostDraws: Int64 = 6
  /// What a run may wait for before its first fault.
  ///
  /// One run in three waits for nothing, since a cluster that has not written yet has bugs of its own.
  private static let openings: [[Step]] = [
    [], [.wait(.writes(2), .all, .long)], [.wait(.writes(6), .all, .long)],
  ]
  /// How many further writes may pass between two combinations on a single server.
  ///
  /// There writes cost little beside a restart, and they let its files grow.
  private static let extraWritesOfOneServer: [Int] = [1, 1, 4, 12]
  /// How many further writes may pass between two combinations on several servers; more would leave time for fewer
  /// combinations.
  private static let extraWritesOfCluster: [Int] = [0, 0, 1, 2]
  /// One pause between combinations in this many has an operator action, so that later faults meet its results.
  private static let maintenanceOdds: UInt64 = 6
  /// A server counts as stuck once its start has taken this many times as long as a usual start.
  private static let stuckFactor: Int64 = 2
  /// A usual start takes as long as the boot did, but at least 1/40 of the chaos phase, since a recovery may have to
  /// wait for timeouts that the boot did not meet.
  private static let usualStartDivisor: Int64 = 40

  private let cluster: Cluster
  private let monitor: ClusterMonitor
  private let scope: PlacerScope
  private let dice: Dice
  /// For each of `combinations`, the factor by which this run multiplies that combination's weight.
  private var preferences: [UInt64]
  /// The time at which the nemesis stops, so that its closing steps come before the final restart and the heal.
  private let end: Instant
  /// How many more combinations this run may begin.
  private var combinationsLeft: Int64
  private let builder: CombinationFaultBuilder
  private var limits: WaitLimits
  private var interrupter: MaintenanceInterrupter
  private var price: RestartPrice
  private var current: Combination?
  /// Whether the current combination counts as reached in the campaign's summary: true once it has placed a fault,
  /// false if `max_down` or the heal has cut it short, and nil before either.
  private var isComplete: Bool?
  /// The steps that remain of the current combination, or of the recovery after it.
  private var steps: ArraySlice<Step> = []
  private var assignment: TargetAssignment
  private var wait: CueWait?
  /// The faults that last until a step ends them, each with its index in the plan and the servers that it hits.
  private var held: [(number: Int, servers: [NodeID])] = []
  /// The time at which the last placement takes effect; the nemesis does nothing until then.
  private var settled: Instant = .start

  init(in cluster: Cluster, watchedBy monitor: ClusterMonitor, within scope: PlacerScope) {
    (self.cluster, self.monitor, self.scope) = (cluster, monitor, scope)
    let dice: Dice = Dice(scope.draw)
    self.dice = dice
    preferences = Self.combinations.map { _ in dice.pick(from: Self.initialPreferences) }
    end = .start + (scope.healsAt - .start - scope.span / Self.closingDivisor)
    combinationsLeft =
      Self.baseCombinations + (scope.healsAt - .start).count / Self.timePerCombination.count
    builder = CombinationFaultBuilder(in: cluster, watchedBy: monitor, within: scope)
    let interval: Nanoseconds? =
      if case .drivers(let workload) = cluster.options.clients { workload.interval } else { nil }
    limits = WaitLimits(within: scope.span, interval: interval)
    interrupter = MaintenanceInterrupter(by: dice)
    price = RestartPrice(in: cluster)
    assignment = TargetAssignment(scope.cluster.servers, by: dice.next())
    steps = dice.pick(from: Self.openings)[...]
  }

  private var isInDiskError: Bool { current?.isDiskError == true }

  func place(at now: Instant, in plan: FaultPlan) -> Placement? {
    let events: [ServerEvent] = monitor.takeEvents()
    guard cluster.started != nil, !cluster.isOver, now > settled else { return nil }
    guard isWaitOver(after: events, at: now) else {
      return interruptMaintenance(after: events, at: now, in: plan)
    }
    while let step = nextStep(at: now) {
      if let placement = take(step, at: now, in: plan) { return placement }
    }
    return interruptMaintenance(after: events, at: now, in: plan)
  }

  /// Shows new events to the current wait, and returns whether the next step may follow.
  private func isWaitOver(after events: [ServerEvent], at now: Instant) -> Bool {
    guard var waiting = wait else { return true }
    let cue: ServerEvent? = events.first { waiting.isEnded(by: $0, with: dice) }
    guard cue != nil || now >= waiting.deadline || isNeedless(waiting) else {
      wait = waiting
      return false
    }
    if case .disk(let state) = cue?.kind { monitor.diskStates.noteFault(at: state) }
    if waiting.limit == .failover { limits.learn(failover: cue.map { _ in now - waiting.since }) }
    let winner: NodeID? =
      waiting.cue == .election ? monitor.leaderEstimator.ranking(waiting.servers).first : nil
    (assignment.trigger, wait) = (cue?.server ?? winner ?? assignment.trigger, nil)
    return true
  }

  /// Whether a wait can be skipped: its servers are ready as awaited, or one has stopped after its disk error.
  private func isNeedless(_ wait: CueWait) -> Bool {
    wait.cue == .ready && wait.servers.allSatisfy { cluster[$0].isUp || !cluster[$0].isMember }
      || isInDiskError && wait.limit != .failover
        && wait.servers.contains { !cluster[$0].hasProgram }
  }

  /// The next step of the current combination, of the recovery after it, or of a new combination; nil if there is none.
  private func nextStep(at now: Instant) -> Step? {
    if now >= end, !isInDiskError, !steps.isEmpty { (steps, isComplete) = ([], false) }
    if let step = steps.popFirst() { return step }
    if let done = current.take() {
      if isComplete == true { cluster.reach.count("combination \(done.name)") }
      // What was lost shows only once the cluster has recovered and served again.
      let ready: Step = .wait(.ready, .all, .long)
      let recovery: [Step] = dice.pick([ready], [ready, .killStuck], [.killStuck, ready])
      let more: Int = dice.pick(
        from: assignment[.all].count == 1 ? Self.extraWritesOfOneServer : Self.extraWritesOfCluster)
      let growth: [Step] = more > 0 ? [.wait(.writes(more), .all, .long)] : []
      let maintenance: [Step] = dice.once(in: Self.maintenanceOdds, .flash(.action, .one))
      steps = (recovery + [.wait(.writes(1), .all, .service)] + maintenance + growth)[...]
      return .end(.all)
    }
    if now < end, combinationsLeft > 0, !cluster.calm.asksForRest { beginCombination() }
    return steps.popFirst()
  }

  private func beginCombination() {
    assert(current == nil && steps.isEmpty, "combinations do not overlap")
    combinationsLeft -= 1
    let servers: [NodeID] = participants()
    guard !servers.isEmpty else { return }
    let weights: [UInt64] = zip(Self.combinations, preferences).map { combination, preference in
      let weight: UInt64 =
        servers.count > 1 ? combination.weights.cluster : combination.weights.single
      guard weight > 0, combination.needs.allSatisfy({ builder.allows($0, at: servers) }) else {
        return 0
      }
      cluster.reach.expect("combination \(combination.name)")
      return weight * preference
    }
    for draws in 1...Self.mostDraws {
      guard let index = dice.next().weighted(weights) else { return }
      let chosen: Combination = Self.combinations[index]
      let drawn: [Step] = chosen.steps(dice)
      let targets: TargetAssignment = TargetAssignment(ranking(servers), by: dice.next())
      let restarted: [NodeID] = drawn.compactMap(\.restarted).flatMap { targets[$0] }
      guard price.accepts(restarted, by: dice) || draws == Self.mostDraws else { continue }
      if !restarted.isEmpty { combinationsLeft -= draws - 1 }
      preferences[index] = max(preferences[index] / 2, Self.leastPreference)
      (current, isComplete, steps, assignment) = (chosen, nil, drawn[...], targets)
      return
    }
  }

  /// Draws the servers of the next combination: those that the clients use, another replica group, or all.
  private func participants() -> [NodeID] {
    let members: [NodeID] = cluster.servers.filter {
      $0.isMember && !$0.isGone && $0.state != .finished && !$0.isDoneJob
    }.map { $0.id }
    let role: Int = cluster.options.role(of: cluster.options.servers[0])
    let groups: [[NodeID]] = (scope.cluster.groups.map(\.nodes) + [scope.cluster.roles[role].nodes])
      .map { $0.filter(members.contains) }.filter { $0.count > 1 }
    return dice.next().element(of: groups + [members]) ?? members
  }

  /// Orders servers with the leader first, then the followers that are up, then those that are down.
  ///
  /// The leader is the server that has logged so, or else the one with the most traffic.
  private func ranking(_ servers: [NodeID]) -> [NodeID] {
    let shuffled: [NodeID] = dice.next().permutation(of: servers.count).map { servers[$0] }
    let busiest: [NodeID] = monitor.leaderEstimator.ranking(shuffled)
    let leader: NodeID = shuffled.first { cluster.log.isLeader(cluster[$0]) } ?? busiest[0]
    let followers: [NodeID] = dice.pick(busiest, shuffled).filter { $0 != leader }
    return [leader] + followers.filter { cluster[$0].isUp } + followers.filter { !cluster[$0].isUp }
  }

  /// Carries out a step and returns what it changes in the plan; nil if the next step can follow at once.
  private func take(_ step: Step, at now: Instant, in plan: FaultPlan) -> Placement? {
    var placement: Placement = Placement()
    switch step {
    case .promote: assignment.promoteTrigger()
    case .strike:
      return place(Strike(among: ranking(assignment[.all]), by: dice), at: now, in: plan)
    case .killStuck:
      // A broker that waits for its old session to expire looks stuck after every restart.
      let stuck: [NodeID] = assignment[.all].filter {
        isStuck(cluster[$0], at: now) && price.accepts([$0], by: dice)
      }
      placement.entries = entries(of: .kill, at: stuck, lasting: .brief, now: now, in: plan)
    case .wait(let cue, let target, let limit):
      let next: CueWait = CueWait(
        cue: cue, servers: assignment[target], limit: limit, since: now,
        deadline: min(now + limits.length(of: limit, by: dice), end))
      guard now < end, !isNeedless(next) else { return nil }
      (wait, placement.wake) = (next, next.deadline)
      return placement
    case .end(let target):
      placement.ended = held.filter { $0.servers.allSatisfy(assignment[target].contains) }.map(
        \.number)
    case .release:
      placement.ended = held.map(\.number).filter { plan.entries[$0].fault.kind == .clog }
    case .resume: placement.ended = held.map(\.number).filter { plan.entries[$0].fault.isPause }
    case .flash(let template, let target):
      placement.entries = entries(
        of: template, at: assignment[target], lasting: .brief, now: now, in: plan)
    case .hold(let template, let target):
      placement.entries = entries(
        of: template, at: assignment[target], lasting: .held, now: now, in: plan)
      held += placement.entries.indices.map { (plan.entries.count + $0, assignment[target]) }
    }
    if !placement.entries.isEmpty { isComplete = isComplete ?? true }
    held.removeAll { placement.ended.contains($0.number) }
    return settling(placement, at: now)
  }

  private func place(_ strike: Strike, at now: Instant, in plan: FaultPlan) -> Placement? {
    guard !strike.template.isRestart || price.accepts([strike.server], by: dice) else { return nil }
    var placement: Placement = Placement()
    placement.entries = entries(
      of: strike.template, at: [strike.server], peer: strike.peer,
      lasting: strike.isBrief ? .brief : .fixed(limits.lengthOfStrike(by: dice)), now: now, in: plan
    )
    if !placement.entries.isEmpty { isComplete = true }
    return settling(placement, at: now)
  }

  /// Whether a server has been starting for much longer than a start usually takes.
  private func isStuck(_ server: HostedNode, at now: Instant) -> Bool {
    guard case .starting(let since) = server.state, let boot = cluster.started else { return false }
    // The node's times count from the beginning of the boot, and `now` from its end.
    let bootLength: Nanoseconds = Nanoseconds(boot)
    let elapsed: Nanoseconds = (now - .start) + bootLength - Nanoseconds(since)
    let usual: Nanoseconds = max(
      bootLength - cluster.options.settling, scope.span / Self.usualStartDivisor)
    return elapsed > usual * Self.stuckFactor
  }

  /// Restarts a server that `MaintenanceInterrupter` has chosen, if the events make it choose one.
  private func interruptMaintenance(
    after events: [ServerEvent], at now: Instant, in plan: FaultPlan
  )
    -> Placement?
  {
    guard now < end, !isInDiskError else { return nil }
    for event in events {
      let isReady: Bool = cluster[event.server].state == .ready
      guard
        let template = interrupter.restart(after: event, isReady: isReady, of: monitor, by: dice),
        price.accepts([event.server], by: dice)
      else {
        continue
      }
      var placement: Placement = Placement()
      placement.entries = entries(
        of: template, at: [event.server], lasting: .brief, now: now, in: plan)
      return settling(placement, at: now)
    }
    return nil
  }

  /// The plan entries that apply a fault template to some servers, without those that the scenario does not admit.
  private func entries(
    of template: Combination.FaultTemplate, at servers: [NodeID], peer: NodeID? = nil,
    lasting length: CombinationFaultBuilder.Length, now: Instant,
    in plan: FaultPlan
  ) -> [FaultPlan.Entry] {
    let isTooLate: Bool = template == .kill && now + scope.span / Self.lateKillDivisor > end
    let faults: [Fault] = builder.faults(
      isTooLate ? .powerLoss : template, at: servers, peer: peer, leader: assignment[.leader],
      isForced: isInDiskError && length == .brief, by: dice)
    let admitted: [FaultPlan.Entry] = builder.entries(
      of: faults, lasting: length, at: now, in: plan, by: dice)
    if admitted.count < faults.count { isComplete = false }
    return admitted
  }

  /// Makes the next step wait until a placement has taken effect; nil if the placement changes nothing.
  private func settling(_ placement: Placement, at now: Instant) -> Placement? {
    guard !placement.entries.isEmpty || !placement.ended.isEmpty else { return nil }
    settled = placement.entries.last?.begins ?? now + Placement.delay
    monitor.outdateOperations()
    var waking: Placement = placement
    waking.wake = settled + Placement.delay
    return waking
  }
}

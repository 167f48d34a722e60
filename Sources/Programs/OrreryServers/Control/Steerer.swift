import Determinism
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor

/// A request that waits for the world.
struct Caller {
  let call: ControlCall
  let node: NodeID
}

/// Turns the requests for faults and for their end into orders to the world, and answers them.
final class Steerer {
  static let mostRequests: Int = 10_000

  private let cluster: Cluster
  private let options: ServerOptions
  private let verdicts: Verdicts
  private let heal: Heal
  /// The requests that the world has not seen; one without a fault asks for the heal.
  private var wishes: [(fault: FaultRequest?, caller: Caller)] = []
  private var waiters: [Caller] = []
  private var orders: [TestOrder] = []
  private var injections: [Injection] = []
  private var (requestCount, entryCount): (Int, Int) = (0, 0)
  private var hasNewCall: Bool = false
  private var hasRefused: Bool = false
  /// When the last fault of the scenario has ended; nil until somebody waits for that.
  private var ownFaultsEnd: Instant?
  /// The end of the aftermath while that lasts, and the one for which a look has been ordered.
  private var aftermath: (end: Instant?, awaited: Instant?)

  init(of cluster: Cluster) {
    self.cluster = cluster
    options = cluster.options
    verdicts = cluster.verdicts
    heal = cluster.heal
  }

  func inject(_ fault: FaultRequest, for caller: Caller) throws(HTTPResponse) {
    guard requestCount < Self.mostRequests else {
      throw refusal("a run is limited to \(Self.mostRequests) requests for faults")
    }
    requestCount += 1
    wishes.append((fault, caller))
    hasNewCall = true
  }

  func askForHeal(for caller: Caller) {
    wishes.append((nil, caller))
    hasNewCall = true
  }

  func wait(for caller: Caller) {
    waiters.append(caller)
    hasNewCall = true
  }

  /// A limit of Orrery's is not the test's fault, so whatever that does next decides nothing.
  private func refusal(_ reason: String) -> HTTPResponse {
    if !hasRefused {
      var violation: InvariantViolation = ServerRule.testPasses.broken(
        "a limit was reached", detail: "\(reason)")
      violation.isBeyondSimulation = true
      verdicts.record(violation)
    }
    hasRefused = true
    return HTTPResponse(.conflict, text: reason)
  }

  /// Whether the world has something to do or to answer.
  var needsWorld: Bool {
    hasNewCall || heal.isRequested || !waiters.isEmpty && heal.isInEffect && readiness != nil
      || cluster.pacer?.unalerted.isEmpty == false || cluster.hasAlerts
  }

  /// Whether the world should ask for orders now; a new request counts only once.
  ///
  /// It also asks while an injected fault has yet to hit or be answered.
  func takeCall() -> Bool {
    defer { hasNewCall = false }
    return needsWorld || injections.contains { $0.isPoised || $0.caller != nil }
  }

  func nextOrder(given state: ChaosState) -> TestOrder? {
    observe(state)
    if orders.isEmpty, !wishes.isEmpty { grant(wishes.removeFirst(), in: state) }
    if orders.isEmpty,
      exchange(&heal.isRequested, with: false) && !heal.isInEffect || mayHeal(state)
    {
      heal.isSteered = true
      return .heal(by: nil)
    }
    if orders.isEmpty, heal.isInEffect, !waiters.isEmpty, let readiness {
      for waiter in waiters { answer(waiter, with: readiness) }
      waiters = []
    }
    return orders.isEmpty ? nil : orders.removeFirst()
  }

  private func observe(_ state: ChaosState) {
    if state.hasHealed, !heal.isInEffect { orders += cluster.reassessServers().map { .alert($0) } }
    if heal.update(isInEffect: state.hasHealed) {
      orders += options.cluster.clients.map { .alert($0) }
    }
    cluster.invariants.probes.follow(activeFaults: state.active)
    orders += cluster.takeAlerts().map { .alert($0) }
    if state.isChaosOver { cluster.monitor = nil }
    cluster.aftermath.follow(state)
    cluster.episodes?.follow(state)
    cluster.terms.follow(state)
    if let pacer = cluster.pacer {
      orders += pacer.follow(activeFaults: state.active, hasHealed: state.hasHealed)
        .map { .alert($0) }
    }
    waiters.removeAll { !$0.call.isAwaited }
    let end: Instant = .start + Nanoseconds(cluster.aftermath.end.nanoseconds)
    aftermath.end = state.now < end ? end : nil
    if !waiters.isEmpty, heal.isInEffect, aftermath.end != nil, aftermath.awaited != end {
      aftermath.awaited = end
      orders.append(.look(at: end))
    }
    for place in injections.indices {
      injections[place].observe(state, among: verdicts.nodes)
      guard let caller = injections[place].caller, injections[place].isSettled(at: state.now)
      else { continue }
      answer(caller, with: injections[place].response)
      injections[place].caller = nil
    }
  }

  private func answer(_ caller: Caller, with response: HTTPResponse) {
    caller.call.response = response
    orders.append(.alert(caller.node))
  }

  private func grant(_ wish: (fault: FaultRequest?, caller: Caller), in state: ChaosState) {
    guard let fault = wish.fault else {
      if !heal.isInEffect {
        heal.isSteered = true
        orders.append(.heal(by: wish.caller.node))
      }
      return answer(wish.caller, with: HTTPResponse(json: "{}"))
    }
    guard state.now < state.configuration.steeringEndsAt else {
      let reason: String = "a test can ask for faults until an hour after phases.chaos"
      return answer(wish.caller, with: refusal(reason))
    }
    let injection: Injection = Injection(
      fault, for: wish.caller, after: entryCount, in: state, among: verdicts.nodes)
    injections.append(injection)
    entryCount = entryCount + fault.entries.count
    heal.isSteered = true
    let isLeftOut: Bool = options.control.skipped.contains(injections.count)
    orders.append(.strike(fault.entries, by: wish.caller.node, isLeftOut: isLeftOut))
    orders.append(.look(at: state.now + Injection.settling))
    if injection.strikesOnce { orders.append(.look(at: state.now + Injection.patience)) }
  }

  /// After the chaos phase the last fault of the test heals all; before, only for a program that waits.
  private func mayHeal(_ state: ChaosState) -> Bool {
    guard !heal.isInEffect, options.clients.maySteer, state.isChaosOver || !waiters.isEmpty,
      !injections.contains(where: { $0.caller != nil || $0.isUnderWay(at: state.now) })
    else { return false }
    guard !waiters.isEmpty else { return !injections.contains { $0.awaitsHeal || $0.isPoised } }
    guard state.isHealDue || !injections.contains(where: \.awaitsHeal) else { return false }
    guard !state.isChaosOver else { return true }
    let end: Instant = ownFaultsEnd ?? Self.end(ofOwnFaultsIn: state)
    if ownFaultsEnd == nil, state.now < end { orders.append(.look(at: end)) }
    ownFaultsEnd = end
    return state.now >= end && end < state.configuration.healsAt
  }

  /// A scenario with faults has them for its whole chaos phase, unless that has no length of its own.
  private static func end(ofOwnFaultsIn state: ChaosState) -> Instant {
    let (world, plan): (WorldConfiguration, FaultPlan) = (state.configuration, state.plan)
    let links: [LinkConditions] = [world.links] + world.linkExceptions.map(\.conditions)
    // Only a nemesis, or the script of its moves, asks for a total order.
    guard !world.hasTotalOrder, world.adversary == .none, links.allSatisfy({ $0.owesNoHeal }) else {
      return world.healsAt
    }
    let ends: [Instant] = plan.entries.indices.filter { !plan.asked.contains($0) }.map { number in
      let entry: FaultPlan.Entry = plan.entries[number]
      return entry.begins + (entry.fault.kind.isPermanent ? .zero : entry.lasts) + Nanoseconds(1)
    }
    return ends.max().map { world.chaosEndsWithTest ? $0 : world.healsAt } ?? .start
  }

  /// The answer for those who wait, once the faults have healed; nil until the servers are ready and past any backoff.
  private var readiness: HTTPResponse? {
    if let waiver = verdicts.waiver { return HTTPResponse(.unavailable, text: waiver) }
    return cluster.areServersReady && aftermath.end == nil ? HTTPResponse(json: "{}") : nil
  }

  /// For each kind, how often it has hit; a campaign owes that as it does for the faults of a scenario.
  func claims(given evidence: FaultEvidence) -> [Caveats.Claim] {
    var all: [Injection] = injections
    for place in all.indices { all[place].observe(evidence, among: verdicts.nodes) }
    return FaultKind.allCases.filter { kind in all.contains { $0.kind == kind } }.map { kind in
      Caveats.Claim(
        "injected-\(kind)-hits", kind: .owed(all.count { $0.kind == kind && $0.hasHit }))
    }
  }
}

extension LinkConditions {
  /// Whether the heal changes nothing about them.
  fileprivate var owesNoHeal: Bool {
    [loss, duplication, reordering, corruption].allSatisfy { $0.numerator == 0 }
  }
}

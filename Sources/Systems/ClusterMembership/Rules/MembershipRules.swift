import Determinism
import ProtocolKit

/// Holds each step of a member against the ghost of its detector, and all views against the truth.
struct MembershipRules: Invariants {
  typealias Machine = MembershipCluster

  private let configuration: MembershipConfiguration
  private let limits: ExpectedLimits
  private var step: MemberStep = MemberStep()
  private var outcome: OutcomeGhost
  /// By server; nil before its first life, and for the other kind of detector.
  private var swim: [SwimGhost?]
  private var heartbeats: [HeartbeatGhost?]
  private var isHealed: Bool = false
  /// What the ghosts judge at the end of the current event; nil unless a member has taken it.
  private var input: MachineInput<MembershipMessage>?
  /// The first message that a member has discarded.
  private var discarded: (node: NodeID, at: Instant)?

  static var rules: [Rule] { MemberStep.rules }
  static var watchesSteps: Bool { true }

  var exercised: [Int] { step.exercised }

  var caveats: Caveats {
    let options = configuration.options
    var caveats = Caveats()
    var absent = options.detector == .swim ? MembershipRule.ofHeartbeats : MembershipRule.ofSwim
    let isScripted = configuration.tenures.contains { $0.joins != nil || $0.leaves != nil }
    if options.detector == .swim, !isScripted { absent.append(.tenure) }
    caveats.absent = absent.map(\.rule.slug)
    if !options.claimsAccuracy {
      caveats.waive([MembershipRule.strongAccuracy], by: "strong_accuracy: false")
    }
    if options.detectionBound == .zero {
      caveats.waive([MembershipRule.detectionBound], by: "detection_bound: \"0s\"")
    }
    if outcome.lacksSeed {
      caveats.waive([MembershipRule.eventualAccuracy, .convergence], by: "the death of every seed")
    }
    if let cause = outcome.flappingCause {
      caveats.waive([MembershipRule.eventualAccuracy, .convergence], by: cause)
    }
    caveats.metrics = outcome.metrics
    return caveats
  }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    let shared = configuration.first
    self.configuration = shared
    limits = ExpectedLimits(shared.options.swim, members: shared.size)
    outcome = OutcomeGhost(shared)
    swim = Array(repeating: nil, count: shared.size)
    heartbeats = Array(repeating: nil, count: shared.size)
  }

  mutating func observe(step next: MachineStep<MembershipMessage>) throws(InvariantViolation) {
    (step.node, step.now) = (next.node, next.now)
    input = isServer(next.node) && outcome.isMember(next.node) ? next.input : nil
    try outcome.advance(to: next.instant, &step)
  }

  mutating func observeSend(
    of message: MembershipMessage, from sender: NodeID, to recipient: NodeID
  ) {
    if isServer(sender) { step.sends.append((message, recipient)) }
  }

  mutating func observe(
    _ deed: MembershipMessage.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    switch deed {
    case .changed(let member, let record):
      step.changes.append((member, record))
      try outcome.change(member, to: record, at: node, &step)
    case .sampled: step.isSampled = true
    case .joined: join(node)
    case .discarded: (input, discarded) = (nil, discarded ?? (node, outcome.now))
    }
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition)
    throws(InvariantViolation)
  {
    if isServer(node) { try judgeEvent(of: node) }
  }

  mutating func judgeEvent(of node: NodeID) throws(InvariantViolation) {
    let isIdle: Bool = step.sends.isEmpty && step.changes.isEmpty
    guard let input = input.take() else {
      return try step.require(
        outcome.isMember(node) ? .inputs : .tenure, counting: false, that: isIdle,
        otherwise: "a server acts on an input that it must not take",
        detail: "\(node) acts, but is not a member or has discarded its input")
    }
    step.counts[.inputs] += 1
    if configuration.options.detector == .swim {
      try swim[node.denseIndex]?.judge(input, isHealed: isHealed, &step)
      if case .timer(let raw) = input, raw.rawValue == SwimMember.Timer.leave.rawValue {
        outcome.leave(node)
      }
    } else {
      try heartbeats[node.denseIndex]?.judge(input, isHealed: isHealed, &step)
    }
    step.clear()
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    if isServer(node) { outcome.crash(node) }
  }

  mutating func observeDeath(of node: NodeID) {
    if isServer(node) { outcome.die(node) }
  }

  mutating func observeHeal() { isHealed = true }

  /// A discarded input is reported last, since a wrong view that follows from it says more.
  mutating func observeEnd() throws(InvariantViolation) {
    try outcome.judgeEnd(&step)
    guard let (node, instant) = discarded else { return }
    throw MembershipRule.inputs.broken(
      "a member discards an input",
      detail: "\(node) ignores a message or a timer at \(instant - .start)")
  }

  private func isServer(_ node: NodeID) -> Bool { node.denseIndex < configuration.size }

  private mutating func join(_ node: NodeID) {
    let place = node.denseIndex
    input = .start
    outcome.join(node)
    if configuration.options.detector == .swim {
      swim[place] = SwimGhost(configuration, limits: limits, of: node, after: swim[place])
    } else {
      heartbeats[place] = HeartbeatGhost(configuration, at: step.now)
    }
  }
}

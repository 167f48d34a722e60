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
  /// Whether the current event has reported its input, without which no ghost judges it.
  private var isReported: Bool = false
  /// The first event of a member that did not.
  private var unreported: (node: NodeID, at: Instant)?

  static var rules: [Rule] { MemberStep.rules }
  static var watchesMachines: Bool { false }
  static var watchesClocks: Bool { true }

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

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {}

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
    case .handled(let input, let now):
      (step.node, step.now, isReported) = (node, now, true)
      if case .joined = input { join(node) }
      guard outcome.isMember(node) else {
        throw MembershipRule.tenure.broken(
          "a server acts before it joins or after it leaves",
          detail: "\(node) acts, but is not a member")
      }
      if configuration.options.detector == .swim {
        try swim[node.denseIndex]?.judge(input, isHealed: isHealed, &step)
      } else {
        try heartbeats[node.denseIndex]?.judge(input, isHealed: isHealed, &step)
      }
      if case .swimTimer(.leave) = input { outcome.leave(node) }
      step.clear()
    }
  }

  mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings
  ) throws(InvariantViolation) {
    if isServer(node) { try requireInput(of: node, at: clocks.instant) }
    try outcome.advance(to: clocks.instant, after: node, &step)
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
    guard let (node, instant) = unreported else { return }
    throw MembershipRule.inputs.broken(
      "a member discards an input",
      detail: "\(node) ignores a message or a timer at \(instant - .start)")
  }

  private mutating func requireInput(of node: NodeID, at instant: Instant)
    throws(InvariantViolation)
  {
    if !isReported, unreported == nil, outcome.isMember(node) { unreported = (node, instant) }
    isReported = false
    try step.require(
      .inputs, that: step.sends.isEmpty && step.changes.isEmpty,
      otherwise: "a server acts without an input",
      detail: "\(node) sends a message or changes its view, but has handled nothing")
  }

  private func isServer(_ node: NodeID) -> Bool { node.denseIndex < configuration.size }

  private mutating func join(_ node: NodeID) {
    let place = node.denseIndex
    outcome.join(node)
    if configuration.options.detector == .swim {
      swim[place] = SwimGhost(configuration, limits: limits, of: node, after: swim[place])
    } else {
      heartbeats[place] = HeartbeatGhost(configuration, at: step.now)
    }
  }
}

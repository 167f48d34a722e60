import Determinism
import ProtocolKit

/// A member of a SWIM cluster with Lifeguard's extensions, after hashicorp/memberlist.
///
/// It has no disk. After a restart it learns its old incarnation from the others, and refutes it.
struct SwimMember: StateMachine {
  typealias Message = MembershipMessage
  typealias Configuration = MembershipConfiguration

  enum Timer: UInt64, Sendable, CaseIterable {
    /// The probe timeout, and then the end of the protocol period.
    case probe = 1
    case relay, suspicion, gossip, pushPull, reconnect, join, leave
  }

  /// The probe of the current protocol period, until it is acknowledged.
  struct Probe: Sendable {
    let id: RequestID
    let target: NodeID
    /// The target's incarnation when the probe began: a refutation since then stands.
    let incarnation: UInt32
    let began: LocalTime
    /// When it fails without an ack; local health postpones that.
    let ends: LocalTime
    /// The relays that have sent no nack yet; nil before the probe timeout.
    var silentRelays: [NodeID]?
    var hasRelays: Bool = false
  }

  /// A ping on behalf of another member.
  struct Relay: Sendable {
    let id: RequestID
    let requester: NodeID
    let probe: RequestID
    let deadline: LocalTime
  }

  struct Suspicion: Sendable {
    let began: LocalTime
    /// The first accuser, and those who confirmed.
    var accusers: [NodeID]
    var deadline: LocalTime
  }

  let id: NodeID
  let configuration: Configuration
  private let isRestart: Bool
  /// False before it joins and after it leaves.
  private(set) var isMember: Bool = false
  var view: [MemberRecord]
  /// When each dead member was declared dead here.
  var deathTimes: [LocalTime]
  var suspicions: SortedMap<NodeID, Suspicion> = SortedMap()
  /// What the suspicion timer is set to; no deadline is earlier.
  var nextExpiry: LocalTime?
  var broadcasts: BroadcastQueue
  var isGossiping: Bool = false
  /// The members that this pass has yet to probe, in random order.
  var probeOrder: [Int] = []
  var probe: Probe?
  /// In the order of their deadlines.
  var relays: [Relay] = []
  var sequence: RequestCounter
  /// Lifeguard's local health: zero is healthy, and each point adds a probe interval to the wait for an ack.
  private(set) var awareness: Int = 0

  var options: SwimOptions { configuration.options.swim }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration)
    isRestart = recovery.incarnation > 0
    view = configuration.seedView
    deathTimes = Array(repeating: LocalTime(nanoseconds: 0), count: configuration.size)
    broadcasts = BroadcastQueue(retransmits: configuration.limits.retransmits)
    sequence = RequestCounter(incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    let tenure = configuration.tenures[id.denseIndex]
    if let leaves = tenure.leaves {
      guard effects.now < leaves else { return }
      effects.setTimer(Timer.leave, after: leaves - effects.now)
    }
    if let joins = tenure.joins, effects.now < joins {
      return effects.setTimer(Timer.join, after: joins - effects.now)
    }
    join(&effects)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ effects: inout Effects<Message>)
  {
    guard isMember, !discardsMessages(from: sender, &effects) else { return }
    switch message {
    case .packet(let kind, let updates):
      for update in updates { apply(update, &effects) }
      answer(kind, from: sender, &effects)
    case .pushPull(let remote, let isReply):
      merge(remote, &effects)
      if !isReply { effects.send(.pushPull(view, isReply: true), to: sender) }
    case .countMembers(let request):
      effects.send(.memberCount(request, view.count { $0.isLive }), to: sender)
    case .heartbeat, .memberCount: preconditionFailure("nobody sends this to a SWIM member")
    }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    guard isMember || timer == .join else { return }
    switch timer {
    case .probe: advanceProbe(&effects)
    case .relay: expireRelays(&effects)
    case .suspicion: expireSuspicions(&effects)
    case .gossip: gossip(&effects)
    case .pushPull: pushPull(&effects)
    case .reconnect: reconnect(&effects)
    case .join: start(&effects)
    case .leave: leave(&effects)
    }
  }

  mutating func changeAwareness(by change: Int) {
    awareness = min(max(awareness + change, 0), options.awarenessMaxMultiplier - 1)
  }

  private func discardsMessages(from sender: NodeID, _ effects: inout Effects<Message>) -> Bool {
    guard configuration.defects.contains(.deadIsTerminal), sender.denseIndex < view.count,
      view[sender].status == .dead
    else { return false }
    effects.observe(.discarded)
    return true
  }

  private mutating func join(_ effects: inout Effects<Message>) {
    isMember = true
    let isSeed = view[id].isLive
    if !isSeed {
      // Incarnation 1 overrides the seed view, in which it has not joined.
      adopt(MemberUpdate(member: id, record: MemberRecord(.alive, at: 1), origin: id), &effects)
      effects.note("\(id) joins the cluster")
      effects.mark("member-joined")
    }
    if isRestart || !isSeed { exchangeViews(&effects) }
    let periods: [(Timer, Nanoseconds)] = [
      (.probe, options.probeInterval), (.pushPull, configuration.limits.pushPullInterval),
      (.reconnect, options.reconnectInterval),
    ]
    for (timer, period) in periods {
      effects.setTimer(timer, between: .zero, and: period)
    }
    effects.observe(.joined)
  }

  /// Spends all transmissions of the announcement at once, and stops.
  private mutating func leave(_ effects: inout Effects<Message>) {
    let record = MemberRecord(.left, at: view[id].incarnation)
    let update = MemberUpdate(member: id, record: record, origin: id)
    adopt(update, &effects)
    for peer in choose(configuration.limits.retransmits, &effects, where: { view[$0].isLive }) {
      effects.send(.packet(.gossip, [update]), to: peer)
    }
    isMember = false
    effects.note("\(id) leaves the cluster")
    effects.mark("member-left")
  }
}

extension SwimMember: StateViewProvider {
  var stateView: StateView {
    guard isMember else { return StateView(role: "not a member") }
    return StateView(
      role: "member",
      facts: view.counts(of: [.alive, .suspect, .dead, .left]) + [
        ("incarnation", "\(view[id].incarnation)"), ("health score", "\(awareness)"),
        ("broadcasts", "\(broadcasts.count)"),
      ], rows: view.rows)
  }
}

import Determinism
import ProtocolKit

/// A consumer's side of its group: one question at a time, and signs of life beside it.
struct GroupClient: Sendable {
  /// What an answer means to the consumer.
  enum News: Sendable {
    /// It has a place in the next generation; the member that leads that hears what all members keep.
    case joined([GroupAssignment])
    /// These partitions are its own from now on; the group was that far.
    case owns([PartitionID], from: [GroupOffset])
    /// What it committed is safe.
    case committed([GroupOffset])
    /// The latest auto-commit is safe.
    case autoCommitted([GroupOffset])
    /// What it owned may be somebody else's by now, and what it wanted to commit does not count.
    case lost
  }

  let member: MemberID
  private let brokers: Membership
  /// The last generation in which it had a place.
  private(set) var generation = Generation.none
  /// Whether it has to join the others before it can go on.
  private(set) var mustJoin = true
  /// Whether what it owns is still its own, for all that it knows.
  private(set) var hasPlace = false
  private var coordinator: NodeID
  /// What it asked and has no answer to.
  private(set) var open: GroupRequest?
  /// The last sign of life, until it is answered.
  private var heartbeat: RequestID?
  /// The latest auto-commit, until it is answered or another request supersedes it.
  private var autoCommit: (id: RequestID, offsets: [GroupOffset])?
  private var redirects: RedirectBudget = RedirectBudget()
  private var connections: ClientConnections

  init(_ member: MemberID, brokers: Membership, isOrdered: Bool) {
    connections = ClientConnections(
      .consumer, incarnation: Int(member.incarnation), isOrdered: isOrdered)
    (self.member, self.brokers) = (member, brokers)
    coordinator = brokers.nodes[0]
  }

  /// Asks, and asks again until there is an answer.
  mutating func ask(
    _ body: GroupRequest.Body, as id: RequestID, _ effects: inout Effects<LogMessage>
  ) {
    let request = GroupRequest(id: id, group: .only, member: member, body: body)
    (open, autoCommit) = (request, nil)
    redirects.refill()
    send(request, &effects)
  }

  /// Commits once, without waiting for the answer.
  mutating func autoCommit(
    _ offsets: [GroupOffset], as id: RequestID, _ effects: inout Effects<LogMessage>
  ) {
    autoCommit = (id, offsets)
    let body = GroupRequest.Body.commit(generation, offsets)
    send(GroupRequest(id: id, group: .only, member: member, body: body), &effects)
  }

  /// Only commits use the connection: it does not retransmit, so a lost heartbeat would hold up the next ones.
  private mutating func send(_ request: GroupRequest, _ effects: inout Effects<LogMessage>) {
    guard request.body.offsets != nil else { return effects.send(.group(request), to: coordinator) }
    connections.send(.group(request), to: coordinator, &effects)
  }

  /// Moves to the connection that a broker names, and repeats an awaited commit that the reset has cut off.
  mutating func reconnect(
    to broker: NodeID, on connection: ConnectionID, _ effects: inout Effects<LogMessage>
  ) {
    guard connections.reconnect(to: broker, on: connection), broker == coordinator, let open,
      open.body.offsets != nil
    else { return }
    send(open, &effects)
  }

  /// Asks again what no broker has answered, perhaps at another broker.
  mutating func askAgain(_ effects: inout Effects<LogMessage>) {
    guard let open else { return }
    redirects.refill()
    coordinator = brokers.choose(effects.choose())
    send(open, &effects)
  }

  /// Says that the consumer lives, to another broker if this one was silent.
  mutating func beat(as id: RequestID, _ effects: inout Effects<LogMessage>) {
    guard hasPlace else { return }
    if heartbeat != nil { coordinator = brokers.choose(effects.choose()) }
    heartbeat = id
    let request = GroupRequest(id: id, group: .only, member: member, body: .heartbeat(generation))
    effects.send(.group(request), to: coordinator)
  }

  /// Gives up its place without waiting for an answer.
  mutating func leave(as id: RequestID, _ effects: inout Effects<LogMessage>) {
    (mustJoin, hasPlace) = (true, false)
    effects.send(
      .group(GroupRequest(id: id, group: .only, member: member, body: .leave)), to: coordinator)
  }

  /// Wants the partitions to be shared anew.
  mutating func rejoin() { mustJoin = true }
}

/// What the coordinator answers.
extension GroupClient {
  mutating func hear(_ reply: GroupReply, _ effects: inout Effects<LogMessage>) -> News? {
    if case .notCoordinator(let hint) = reply.body {
      guard reply.id == open?.id || reply.id == heartbeat || reply.id == autoCommit?.id
      else { return nil }
      coordinator = hint ?? coordinator
      if reply.id == open?.id, let open, hint != nil, redirects.spend() { send(open, &effects) }
      return nil
    }
    if reply.id == heartbeat {
      heartbeat = nil
      if case .refused(let refusal) = reply.body { heed(refusal) }
      return nil
    }
    if let commit = autoCommit, reply.id == commit.id {
      autoCommit = nil
      guard case .refused(let refusal) = reply.body else { return .autoCommitted(commit.offsets) }
      heed(refusal)
      return nil
    }
    guard let question = open, reply.id == question.id else { return nil }
    open = nil
    return hear(reply.body, to: question.body)
  }

  private mutating func hear(_ answer: GroupReply.Body, to question: GroupRequest.Body) -> News? {
    switch answer {
    case .joined(let generation, let members):
      enter(generation)
      return .joined(members)
    case .owns(let generation, let partitions, let offsets):
      enter(generation)
      return .owns(partitions, from: offsets)
    case .done:
      guard let offsets = question.offsets else { return nil }
      return .committed(offsets)
    case .refused(let refusal):
      heed(refusal)
      guard question.offsets != nil else { return nil }
      hasPlace = false
      return .lost
    case .notCoordinator: return nil
    }
  }

  private mutating func enter(_ generation: Generation) {
    (self.generation, heartbeat) = (generation, nil)
    (mustJoin, hasPlace) = (false, true)
  }

  private mutating func heed(_ refusal: GroupRefusal) {
    mustJoin = true
    if refusal != .rebalancing { hasPlace = false }
  }
}

extension GroupRequest.Body {
  /// What a member wants to be remembered; nil if it asks for something else.
  fileprivate var offsets: [GroupOffset]? {
    switch self {
    case .commit(_, let offsets), .add(_, let offsets, _): offsets
    case .join, .sync, .heartbeat, .leave: nil
    }
  }
}

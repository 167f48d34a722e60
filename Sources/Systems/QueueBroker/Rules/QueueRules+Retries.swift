import Determinism
import ProtocolKit

/// What a client has asked in its present life, and no broker has answered.
struct QueueClientGhost: Sendable {
  /// Each with whether it has been sent since the consumer last asked for messages.
  var settlements: [(settlement: Settlement, isRepeated: Bool)] = []
  /// A publisher's last request, unless a broker has refused it.
  var attempt: (message: MessageID, request: RequestID)?
}

/// A delivery of which a broker has said that it has ended.
struct Settled: Comparable, Sendable {
  let channel: ChannelID
  let tag: DeliveryTag

  static func < (left: Settled, right: Settled) -> Bool {
    (left.channel, left.tag) < (right.channel, right.tag)
  }
}

/// What clients and brokers have to say again, and what they must not.
extension QueueRules {
  @inline(__always)
  mutating func judgeRetries(
    _ message: BrokerMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    switch message {
    case .quorum, .mirrors, .deliveries: return
    case .request(let request):
      guard case .command(_, _, let command) = request.body else { return }
      try judge(command, as: request.id, of: sender)
    case .reply(let reply):
      if case .notLeader = reply.body, clients[recipient]?.attempt?.request == reply.id {
        clients[recipient]?.attempt = nil
      }
      guard case .response(.settled(let tag, let channel, _)) = reply.body else { return }
      answered[configuration.place(of: sender)][Settled(channel: channel, tag: tag)] = true
      clients[recipient, default: .init()].settlements.removeAll {
        $0.settlement.tag == tag && $0.settlement.channel == channel
      }
    }
  }

  private mutating func judge(
    _ command: QueueCommand, as request: RequestID, of client: NodeID
  ) throws(InvariantViolation) {
    switch command {
    case .publish(let publication):
      guard publishing != .untilConfirmed, publication.publisher != .queue else { return }
      try require(
        .retries, that: clients[client]?.attempt?.message != publication.message,
        otherwise: "a publisher repeats a message that no broker has refused",
        detail: "\(client) publishes message \(publication.message) again")
      clients[client, default: .init()].attempt = (publication.message, request)
    case .settle(let settlement):
      // An answer to an earlier copy may be on its way, and ends the repeats.
      let key = Settled(channel: settlement.channel, tag: settlement.tag)
      guard answered[source(of: client)][key] == nil else { return }
      clients[client, default: .init()].settlements.removeAll { $0.settlement == settlement }
      clients[client, default: .init()].settlements.append((settlement, true))
    case .open:
      let open = clients[client]?.settlements ?? []
      guard !open.isEmpty else { return }
      try require(
        .retries, that: open.allSatisfy(\.isRepeated),
        otherwise: "a consumer does not repeat a settlement that has no answer",
        detail: "\(client) asks for messages twice without repeating it")
      clients[client]?.settlements = open.map { ($0.settlement, false) }
    case .close, .moved, .runs, .restore: break  // of brokers
    }
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    clients[node] = nil
    upgraded.remove(node)
  }

  mutating func observeHeal() { clocksAtHeal = models.map(\.clock) }

  /// A queue that has applied this many commands since the heal has had the time to hear of all.
  private static let ampleCommands: UInt64 = 100

  mutating func observeEnd() throws(InvariantViolation) {
    guard !isForfeited, !hasLostTrail else { return }
    for (place, clock) in clocksAtHeal.enumerated()
    where models[place].clock > clock + Self.ampleCommands {
      for broker in configuration.groups[place].nodes where upgraded.contains(broker) {
        try require(
          .upgrade, that: models[place].upgraded.contains(broker),
          otherwise: "a queue never learns of an upgraded broker",
          detail: "\(broker) runs a later release, and the queue does not know")
      }
    }
  }
}

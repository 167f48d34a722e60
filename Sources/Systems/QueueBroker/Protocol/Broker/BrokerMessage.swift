import Consensus
import Determinism
import ProtocolKit

/// What brokers, publishers and consumers send each other.
enum BrokerMessage: Sendable {
  /// Among brokers that vote.
  case quorum(RaftMessage<Queue>)
  /// Among brokers that mirror what one of them decides.
  case mirrors(MirrorMessage)
  /// Somebody wants something of a queue.
  case request(ServiceRequest<Queue>)
  /// What became of it.
  case reply(ServiceReply<Queue>)
  /// A broker tells a consumer what it has.
  case deliveries(DeliveryList)
}

/// All that is on a consumer's channel: who hears the latest list needs no other.
struct DeliveryList: Hashable, Sendable {
  let channel: ChannelID
  /// At which command of the queue the list was changed last: later lists have higher numbers.
  let changedAt: UInt64
  let deliveries: [Delivery]
}

extension BrokerMessage: WireMessage {
  typealias Observation = QueueObservation

  /// Forty bytes, and forty more for each message of the queue; Raft's messages as Raft says.
  var wireSize: Int {
    switch self {
    case .quorum(let message): message.wireSize
    case .mirrors(let message): message.wireSize
    case .request, .reply: 80
    case .deliveries(let list): 40 + 40 * list.deliveries.count
    }
  }
}

extension BrokerMessage: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .quorum(let message): visitor.visit(case: 1, message)
    case .mirrors(let message): visitor.visit(case: 2, message)
    case .request(let request): visitor.visit(case: 3, request)
    case .reply(let reply): visitor.visit(case: 4, reply)
    case .deliveries(let list): visitor.visit(case: 5, list)
    }
  }

  var description: String {
    switch self {
    case .quorum(let message): message.description
    case .mirrors(let message): message.description
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    case .deliveries(let list): list.description
    }
  }
}

extension DeliveryList: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(channel, changedAt, deliveries)
  }

  var description: String {
    guard !deliveries.isEmpty else { return "no deliveries on channel \(channel.number)" }
    return
      "deliver \(Sentence.list(deliveries.map(\.message.description))) on channel \(channel.number)"
  }
}

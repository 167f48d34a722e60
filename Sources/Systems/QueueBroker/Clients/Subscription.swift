import Determinism
import ProtocolKit

/// A consumer's side of a channel: messages come, and it says what became of them.
struct Subscription: Sendable {
  let consumer: NodeID
  private let life: UInt64
  private let prefetch: Int
  private var line: BrokerLine
  private var channel = ChannelID(0)
  /// When the latest list was changed that it has heard.
  private var heardUntil: UInt64 = 0
  private var lastTag = DeliveryTag.none
  /// What has come and is not begun.
  private var arrived: [Delivery] = []
  /// What it said and no broker has answered.
  private var unanswered: [Settlement] = []
  /// Whether anything has come since it asked last.
  private var isAnswered = true

  /// Creates the subscription of one life of a consumer.
  init(of consumer: NodeID, to brokers: Membership, prefetch: Int, incarnation: Int) {
    (self.consumer, self.prefetch, life) = (consumer, prefetch, UInt64(incarnation))
    line = BrokerLine(to: brokers, of: consumer, incarnation: incarnation)
  }

  /// Asks for messages, and says again what is unanswered; to another broker if there was no answer at all.
  mutating func ask(_ effects: inout Effects<BrokerMessage>) {
    if !isAnswered { turn(&effects) }
    isAnswered = false
    line.send(.open(consumer, life: life, prefetch: prefetch), &effects)
    for settlement in unanswered { line.send(.settle(settlement), &effects) }
  }

  /// Asks how many messages the queue has.
  mutating func askSize(_ effects: inout Effects<BrokerMessage>) -> RequestID {
    line.askSize(&effects)
  }

  /// Turns to another broker, which may know of other lists.
  private mutating func turn(to hint: NodeID? = nil, _ effects: inout Effects<BrokerMessage>) {
    line.turn(to: hint, &effects)
    heardUntil = 0
  }

  /// Hears what is on the channel; what was on an earlier one and is not begun belongs to others.
  mutating func hear(_ list: DeliveryList, _ effects: inout Effects<BrokerMessage>) {
    isAnswered = true
    guard list.changedAt > heardUntil else { return }
    heardUntil = list.changedAt
    if list.channel != channel { (channel, lastTag, arrived) = (list.channel, .none, []) }
    if effects.isNarrated {
      for delivery in list.deliveries where delivery.tag > lastTag {
        effects.note(
          """
          \(consumer) receives message \(delivery.message) as \
          \(delivery.tag.words(on: channel))\(delivery.returns == 0 ? "" : ", with delivery count \(delivery.returns)")
          """)
      }
    }
    arrived += list.deliveries.filter { $0.tag > lastTag }
    lastTag = max(lastTag, list.deliveries.last?.tag ?? .none)
  }

  /// Hears what became of a request, and returns what the queue says.
  mutating func hear(
    _ reply: ServiceReply<Queue>, _ effects: inout Effects<BrokerMessage>
  ) -> QueueResponse? {
    isAnswered = true
    switch reply.body {
    case .response(let response):
      if case .settled(let tag, let channel, _) = response {
        unanswered.removeAll { $0.tag == tag && $0.channel == channel }
      }
      return response
    case .notLeader(let hint): turn(to: hint, &effects)
    case .sessionOpened, .sessionExpired: break  // no session was requested
    }
    return nil
  }

  /// The next message to work on, with the channel that it came on.
  mutating func next() -> (delivery: Delivery, channel: ChannelID)? {
    arrived.isEmpty ? nil : (arrived.removeFirst(), channel)
  }

  /// Says what became of a message.
  mutating func settle(
    _ delivery: Delivery, of channel: ChannelID, as outcome: DeliveryOutcome,
    _ effects: inout Effects<BrokerMessage>
  ) {
    let settlement = Settlement(
      consumer: consumer, channel: channel, tag: delivery.tag, outcome: outcome)
    unanswered.append(settlement)
    effects.note(
      "\(consumer) sends \(outcome.words) for message \(delivery.message), \(delivery.tag.words(on: channel))"
    )
    line.send(.settle(settlement), &effects)
  }
}

import Determinism
import Histories
import ProtocolKit

/// An application that takes a queue with one message for a lock: the client that has the message has the lock, and
/// gives it back to unlock.
///
/// What it cannot know is when the queue gives the message to somebody else.
struct LockUser: StateMachine {
  typealias Message = BrokerMessage
  typealias Configuration = QueueClients

  enum Timer: UInt64, Sendable {
    /// Time to ask for the message, in case it does not come.
    case ask = 1
    /// It needs the lock no longer.
    case unlock
  }

  private let configuration: Configuration
  private var client: SequentialClient
  private var subscription: Subscription
  /// What it holds, and on which channel it came.
  private var held: (delivery: Delivery, channel: ChannelID)?

  private var workload: QueueWorkload { configuration.workload }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    client = configuration.client(id, incarnation: recovery.incarnation)
    subscription = Subscription(
      of: id, to: configuration.source(of: id), prefetch: 1, incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    lock(&effects)
    ask(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .deliveries(let list): subscription.hear(list, &effects)
    case .reply(let reply):
      guard case .settled(let tag, let channel, let message)? = subscription.hear(reply, &effects),
        let held, held.delivery.tag == tag, held.channel == channel
      else { return }
      self.held = nil
      client.complete(.ok(.boolean(message != nil)), &effects)
    case .quorum, .mirrors, .request: break  // for brokers
    }
    lock(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .ask: ask(&effects)
    case .unlock:
      guard let held else { return }
      effects.note(
        "\(subscription.consumer) releases the lock by requeueing message \(held.delivery.message)")
      client.invoke("release", key: .none, &effects)
      subscription.settle(held.delivery, of: held.channel, as: .released, &effects)
    }
  }

  private mutating func ask(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.ask, after: workload.timeout)
    subscription.ask(&effects)
  }

  /// Wants the lock if it does not have it, and has it as soon as there is a message.
  private mutating func lock(_ effects: inout Effects<Message>) {
    guard held == nil else { return }
    if !client.isBusy { client.invoke("acquire", key: .none, &effects) }
    guard let next = subscription.next() else { return }
    held = next
    effects.note(
      "\(subscription.consumer) takes the delivery of message \(next.delivery.message) as holding the lock"
    )
    client.complete(.ok(.boolean(true)), &effects)
    effects.setTimer(Timer.unlock, between: workload.workShortest, and: workload.workLongest)
  }
}

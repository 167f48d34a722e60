import Determinism
import ProtocolKit
import Workloads

/// Takes messages from the queue and credits accounts as they say, each in a transaction of its own.
///
/// Bernstein, Hsu and Mann, *Implementing Recoverable Requests Using Queues* (1990). It needs no memory: a message
/// stays in the queue until the transaction commits that takes it, and a consumer that starts again finds it there.
struct Consumer: StateMachine {
  typealias Message = CommitMessage
  typealias Configuration = CommitConfiguration

  enum Timer: UInt64 {
    /// No answer has come, or there was nothing to do.
    case askAgain
  }

  private let queue: NodeID?
  private let coordinators: Membership
  private let patience: Nanoseconds
  private let user: UserID
  private var requests: RequestCounter
  /// Whom it asks to carry out what a message says.
  private var coordinator: NodeID
  /// What it has asked for.
  private var request: DatabaseRequest<NoToken>?

  init(id: NodeID, configuration: CommitConfiguration, recovery: Recovery) {
    queue = configuration.queue
    coordinators = configuration.asked
    patience = configuration.resend
    // Far behind the numbers of all who use the database.
    user = UserID(1_000_000 + UInt64(id.index))
    requests = RequestCounter(incarnation: recovery.incarnation)
    coordinator = coordinators.nodes[0]
  }

  mutating func start(_ effects: inout Effects<Message>) { ask(&effects) }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    if case .queue(.offer(let messages)) = message, request == nil, !messages.isEmpty {
      take(messages[Int(effects.choose().below(UInt64(messages.count)))], &effects)
    } else if let reply = message.asReply, reply.id == request?.id {
      hear(reply.body, &effects)
    }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    coordinator = coordinators.choose(effects.choose())
    ask(&effects)
  }

  /// Asks the coordinator for what it has begun, or the queue for something to do.
  private mutating func ask(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.askAgain, after: patience)
    if let request {
      effects.send(.request(request), to: coordinator)
    } else if let queue {
      effects.send(.queue(.poll), to: queue)
    }
  }

  private mutating func take(_ message: Amount, _ effects: inout Effects<Message>) {
    let id = requests.next()
    request = DatabaseRequest(
      id: id, user: user, sequence: id.number,
      action: .increment(key: message.account, amount: message.amount), token: NoToken())
    ask(&effects)
  }

  /// Goes on to the next message, whether this one was taken or is back in the queue.
  private mutating func hear(
    _ answer: DatabaseReply<NoToken>.Body, _ effects: inout Effects<Message>
  ) {
    if case .notHere(let leader) = answer {
      guard let leader, leader != coordinator else { return }
      coordinator = leader
    } else {
      if answer == .done { effects.mark("message-consumed") }
      request = nil
    }
    ask(&effects)
  }
}

import Determinism
import Histories
import ProtocolKit

/// An application that does what messages say, one after the other.
struct Consumer: StateMachine {
  typealias Message = BrokerMessage
  typealias Configuration = QueueClients

  enum Timer: UInt64, Sendable {
    /// Time to ask for messages, in case nothing comes.
    case ask = 1
    /// The work on a message is done.
    case work
  }

  /// A message, and on which channel it came.
  private typealias Task = (delivery: Delivery, channel: ChannelID)

  /// How far it is.
  private enum Stage: Sendable {
    /// Nothing is there to do.
    case idle
    /// It wants to know whether a message is its own before it begins.
    case claiming(Task)
    /// It works.
    case working(Task)
  }

  private let configuration: Configuration
  /// Whether it looks after dead letters, with which somebody has to live.
  private let isLastResort: Bool
  private var client: SequentialClient
  private var subscription: Subscription
  private var stage = Stage.idle
  /// Its latest question how many messages there are.
  private var sizeRequest: RequestID?
  /// The last delivery of each channel that was its own: the network may repeat lists and answers.
  private var claimed: SortedMap<ChannelID, DeliveryTag> = SortedMap()

  private var workload: QueueWorkload { configuration.workload }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    let source = configuration.source(of: id)
    isLastResort = source != configuration.brokers[0]
    client = configuration.client(id, incarnation: recovery.incarnation)
    subscription = Subscription(
      of: id, to: source, prefetch: configuration.workload.prefetch,
      incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    begin(&effects)
    ask(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .deliveries(let list): subscription.hear(list, &effects)
    case .reply(let reply):
      guard let response = subscription.hear(reply, &effects) else { return }
      hear(response, to: reply.id, &effects)
    case .quorum, .mirrors, .request: break  // for brokers
    }
    begin(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .ask: ask(&effects)
    case .work:
      if case .working(let task) = stage { finish(task, &effects) }
      begin(&effects)
    }
  }

  private mutating func ask(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.ask, after: workload.timeout)
    subscription.ask(&effects)
    // Only once nothing new comes is an empty queue worth a word.
    guard case .idle = stage, effects.now > workload.changesEnd else { return }
    sizeRequest = subscription.askSize(&effects)
  }

  private mutating func hear(
    _ response: QueueResponse, to request: RequestID, _ effects: inout Effects<Message>
  ) {
    switch (response, stage) {
    case (.holds(0), .idle) where request == sizeRequest: complete(.ok(.none), &effects)
    case (.settled(let tag, let channel, let message), .claiming(let task))
    where tag == task.delivery.tag && channel == task.channel:
      stage = .idle
      let isNew = tag > claimed[channel] ?? .none || configuration.defects.contains(.claimsTwice)
      guard isNew else { return }
      if message != nil {
        claimed[channel] = tag
        work(on: task, &effects)
      } else {
        effects.note(
          """
          \(subscription.consumer) drops message \(task.delivery.message) unprocessed: the reply \
          does not confirm that its ack took the message
          """)
      }
    case (.published, _), (.settled, _), (.holds, _), (.done, _): break  // not awaited
    }
  }
}

/// How it works.
extension Consumer {
  /// Begins with the next message, if it has nothing else to do.
  private mutating func begin(_ effects: inout Effects<Message>) {
    if !client.isBusy { client.invoke("dequeue", key: .none, &effects) }
    guard case .idle = stage, let task = subscription.next() else { return }
    effects.observe(.takes(task.delivery, on: task.channel))
    if task.delivery.returns > 0 { effects.mark("message-redelivered") }
    guard workload.acknowledgement == .beforeProcessing else { return work(on: task, &effects) }
    stage = .claiming(task)
    subscription.settle(task.delivery, of: task.channel, as: .accepted, &effects)
  }

  private mutating func work(on task: Task, _ effects: inout Effects<Message>) {
    stage = .working(task)
    var time = effects.choose().between(workload.workShortest, workload.workLongest)
    if effects.now < workload.changesEnd, effects.choose().below(1000) < workload.stallsOf1000 {
      effects.mark("consumer-stalled")
      time = workload.stall
      effects.note(
        "\(subscription.consumer) stalls for \(time) on message \(task.delivery.message)")
    }
    effects.setTimer(Timer.work, after: time)
  }

  private mutating func finish(_ task: Task, _ effects: inout Effects<Message>) {
    stage = .idle
    let outcome = outcome(&effects)
    if outcome == .accepted {
      effects.note("\(subscription.consumer) has processed message \(task.delivery.message)")
      complete(.ok(task.delivery.message.asValue), &effects)
    }
    guard workload.acknowledgement == .afterProcessing else { return }
    subscription.settle(task.delivery, of: task.channel, as: outcome, &effects)
  }

  /// What came of its work, by chance.
  private func outcome(_ effects: inout Effects<Message>) -> DeliveryOutcome {
    guard !isLastResort, workload.acknowledgement == .afterProcessing else { return .accepted }
    let number = effects.choose().below(1000)
    if number < workload.releasesOf1000 { return .released }
    return number < workload.releasesOf1000 + workload.rejectionsOf1000 ? .rejected : .accepted
  }

  private mutating func complete(_ completion: Completion, _ effects: inout Effects<Message>) {
    sizeRequest = nil
    client.complete(completion, &effects)
    client.invoke("dequeue", key: .none, &effects)
  }
}

import Determinism
import Histories
import ProtocolKit

/// A client that reads every partition from its beginning, without a group.
struct PlainConsumer: StateMachine {
  typealias Message = LogMessage
  typealias Configuration = ProducerClient.Configuration

  enum Timer: UInt64, Sendable {
    /// The next poll.
    case think = 1
    /// Time to ask again.
    case retry
  }

  private let configuration: Configuration
  private var client: SequentialClient
  private var requests: RequestCounter
  private var readers: [PartitionReader]
  /// What has arrived since the last poll, by reader.
  private var arrived: [[PartitionReader.Item]]

  private var workload: LogWorkload { configuration.workload }
  private var backoff: Backoff { configuration.backoff }
  private var patience: Nanoseconds { backoff.patience(workload.timeout) }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    let place = configuration.clients.place(of: id)
    client = SequentialClient(
      place: place, of: configuration.clients.count, incarnation: recovery.incarnation)
    requests = RequestCounter(incarnation: recovery.incarnation)
    readers = configuration.partitions.map { partition in
      PartitionReader(
        of: partition, isolation: configuration.workload.isolation,
        asking: configuration.brokers.wrapping(partition.place),
        home: configuration.home(of: place, in: partition))
    }
    arrived = readers.map { _ in [] }
  }

  mutating func start(_ effects: inout Effects<Message>) {
    think(&effects)
    ask(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard case .fetched(let reply) = message,
      let place = readers.firstIndex(where: { $0.partition == reply.partition }),
      let items = readers[place].hear(reply, among: configuration.brokers, &effects)
    else { return }
    arrived[place] += items
    finish(&effects)
    // A consumer that was sent elsewhere waits a little, so that elections can end.
    if case .notLeader = reply.content {
      if backoff.pollsLong { effects.setTimer(Timer.retry, after: backoff.betweenFetches) }
      return
    }
    readers[place].ask(
      as: requests.next(), patience: patience, failover: configuration.failover, &effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .think:
      client.invoke("poll", key: .none, input: .list([.list([.keyword("poll")])]), &effects)
      finish(&effects)
    case .retry: ask(&effects)
    }
  }

  /// Asks for every partition of which nothing is on its way.
  private mutating func ask(_ effects: inout Effects<Message>) {
    let pause: Nanoseconds = backoff.pause(for: readers, patience: patience, at: effects.now)
    effects.setTimer(Timer.retry, after: pause)
    for place in readers.indices {
      readers[place].ask(
        as: requests.next(), patience: patience, failover: configuration.failover, &effects)
    }
  }

  private func think(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.think, between: workload.thinkShortest, and: workload.thinkLongest)
  }

  /// Ends a poll as soon as there is anything.
  private mutating func finish(_ effects: inout Effects<Message>) {
    guard client.isBusy, arrived.contains(where: { !$0.isEmpty }) else { return }
    let logs = zip(readers, arrived).filter { !$1.isEmpty }.map { ($0.partition, $1) }
    arrived = readers.map { _ in [] }
    client.complete(.ok(.polled(logs)), &effects)
    think(&effects)
  }
}

import Determinism
import Histories
import ProtocolKit

/// An application that writes records, waits until all are there, and writes the next ones.
struct ProducerClient: StateMachine {
  typealias Message = LogMessage

  /// What every client of a log is told.
  struct Configuration: Sendable {
    let workload: LogWorkload
    let brokers: Membership
    let partitions: [PartitionID]
    let clients: Membership
    /// How long deletions outlive what they delete.
    let deletionRetention: Nanoseconds
    /// Whom those ask who only read.
    let reads: BrokerConfiguration.Reads
    /// How many places among `clients` belong to a group's consumers and their sink, which come first.
    var groupPlaces: Int = 0
    var failover: Failover?
    var backoff: Backoff = Backoff()

    /// The broker that a client reads a partition from whenever it can; nil for the leader.
    func home(of client: Int, in partition: PartitionID) -> NodeID? {
      reads == .anyReplica ? brokers.wrapping(partition.place + client) : nil
    }
  }

  enum Timer: UInt64, Sendable {
    /// The next records.
    case think = 1
    /// Time to send again.
    case retry
  }

  private let configuration: Configuration
  private var client: SequentialClient
  private var producer: Producer
  private var source: RecordSource
  private var begunAt = LocalTime(nanoseconds: 0)
  private var operations = 0

  private var workload: LogWorkload { configuration.workload }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    let (place, total) = (configuration.clients.place(of: id), configuration.clients.count)
    client = SequentialClient(place: place, of: total, incarnation: recovery.incarnation)
    let life = place + total * recovery.incarnation
    source = RecordSource(configuration, life: life)
    producer = Producer(
      id: ProducerID(UInt64(life)), settings: configuration.workload.settings,
      brokers: configuration.brokers, incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) { think(&effects) }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    if case .reset(let connection) = message {
      return producer.reconnect(to: sender, on: connection, &effects)
    }
    guard case .produced(let reply) = message, client.isBusy else { return }
    if producer.hear(reply, &effects) {
      effects.setTimer(
        Timer.retry, after: configuration.backoff.afterRefusal(by: effects.choose()))
    }
    finish(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .think: write(&effects)
    case .retry:
      guard effects.now - begunAt < workload.delivery else {
        effects.mark("delivery-given-up")
        producer.giveUp()
        client.complete(.info, &effects)
        return think(&effects)
      }
      producer.retry(&effects)
      effects.awaitAnswer(Timer.retry, within: producer.patience(at: effects.now))
    }
  }

  private mutating func think(_ effects: inout Effects<Message>) {
    effects.cancelTimer(Timer.retry)
    guard operations < workload.operations, effects.now < workload.changesEnd else { return }
    effects.awaitNextOperation(
      Timer.think, between: workload.thinkShortest, and: workload.thinkLongest)
  }

  private mutating func write(_ effects: inout Effects<Message>) {
    operations += 1
    begunAt = effects.now
    let records = source.next(&effects)
    client.invoke("send", key: .none, input: RecordSource.request(records), &effects)
    effects.awaitAnswer(Timer.retry, within: workload.timeout)
    producer.write(records, &effects)
    finish(&effects)
  }

  private mutating func finish(_ effects: inout Effects<Message>) {
    guard client.isBusy, producer.isDone else { return }
    let written: [WrittenRecord] = producer.written
    effects.observe(.promised(written, isByLeaderAlone: workload.acknowledgement == .leader))
    client.complete(.ok(RecordSource.result(written)), &effects)
    think(&effects)
  }
}

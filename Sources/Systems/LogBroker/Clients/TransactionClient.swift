import Determinism
import Histories
import ProtocolKit

/// An application that writes records in transactions: all of them count, or none does.
///
/// Several clients may share a name, as the lives of one application do: the one that begins takes it over.
struct TransactionClient: StateMachine {
  typealias Message = LogMessage
  typealias Configuration = ProducerClient.Configuration

  enum Timer: UInt64, Sendable {
    /// The next transaction, or another try to take over the name.
    case think = 1
    /// Time to ask again.
    case retry
  }

  private let configuration: Configuration
  private var client: SequentialClient
  private var session: TransactionSession
  private var source: RecordSource
  /// How its transaction shall end.
  private var outcome = TransactionOutcome.committed
  private var begunAt = LocalTime(nanoseconds: 0)
  private var operations = 0

  private var workload: LogWorkload { configuration.workload }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    let (place, total) = (configuration.clients.place(of: id), configuration.clients.count)
    client = SequentialClient(place: place, of: total, incarnation: recovery.incarnation)
    source = RecordSource(configuration, life: place + total * recovery.incarnation)
    // A group's consumers use their places as transactional IDs, which producers must not share.
    let taken = configuration.groupPlaces
    session = TransactionSession(
      TransactionalID(UInt64(taken + (place - taken) / configuration.workload.sharing)),
      settings: configuration.workload.settings, brokers: configuration.brokers,
      asking: configuration.brokers.wrapping(place), incarnation: recovery.incarnation,
      failover: configuration.failover)
  }

  mutating func start(_ effects: inout Effects<Message>) { open(&effects) }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .think where session.isIdle: write(&effects)
    case .think: open(&effects)
    case .retry where session.isWriting && effects.now - begunAt >= workload.delivery:
      effects.mark("delivery-given-up")
      end(.aborted, &effects)
    case .retry:
      session.askAgain(&effects)
      effects.awaitAnswer(Timer.retry, within: workload.timeout)
    }
  }

  private mutating func open(_ effects: inout Effects<Message>) {
    session.open(&effects)
    effects.recordSessionWait()
    effects.awaitAnswer(Timer.retry, within: workload.timeout)
  }

  private mutating func write(_ effects: inout Effects<Message>) {
    operations += 1
    begunAt = effects.now
    let records = source.next(&effects)
    client.invoke("txn", key: .none, input: RecordSource.request(records), &effects)
    effects.awaitAnswer(Timer.retry, within: workload.timeout)
    outcome = effects.choose().below(100) < workload.aborts ? .aborted : .committed
    session.write(records, &effects)
  }

  private mutating func end(_ outcome: TransactionOutcome, _ effects: inout Effects<Message>) {
    session.end(outcome, &effects)
    effects.awaitAnswer(Timer.retry, within: workload.timeout)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    if case .reset(let connection) = message {
      return session.reconnect(to: sender, on: connection, &effects)
    }
    switch session.hear(message, &effects) {
    case nil: return
    case .wait:
      effects.setTimer(
        Timer.retry, after: configuration.backoff.afterRefusal(by: effects.choose()))
    case .written: end(outcome, &effects)
    case .ready(let outcome, let written):
      let isCommitted = outcome == .committed
      client.complete(isCommitted ? .ok(RecordSource.result(written)) : .fail, &effects)
      think(&effects)
    case .fenced(let wanted): lose(wanted == .committed ? .info : .fail, &effects)
    }
  }

  /// Somebody else goes under the name by now: takes it back after a while.
  private mutating func lose(_ completion: Completion, _ effects: inout Effects<Message>) {
    effects.mark("producer-fenced")
    client.complete(completion, &effects)
    effects.cancelTimer(Timer.retry)
    effects.setTimer(
      Timer.think, after: configuration.backoff.afterFencing(by: effects.choose()))
  }

  private func think(_ effects: inout Effects<Message>) {
    effects.cancelTimer(Timer.retry)
    guard operations < workload.operations, effects.now < workload.changesEnd else { return }
    effects.awaitNextOperation(
      Timer.think, between: workload.thinkShortest, and: workload.thinkLongest)
  }
}

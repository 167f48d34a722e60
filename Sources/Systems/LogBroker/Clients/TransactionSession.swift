import Determinism
import ProtocolKit

/// The part of an application that writes in transactions: it takes a name over, writes, and ends what it began.
///
/// It sets no timers: its owner lets it ask again when no broker answers.
struct TransactionSession: Sendable {
  /// What was written, with the offsets as far as they are known.
  typealias Written = [(partition: PartitionID, record: Record, offset: Offset?)]

  /// What an answer means to the application.
  enum News: Sendable {
    /// The next transaction may begin; the last one, if there was any, has ended as it was asked for.
    case ready(after: TransactionOutcome?, Written)
    /// All records are there, and it is time to say how the transaction shall end.
    case written
    /// The transaction has ended otherwise, or its outcome is unknown if this one was asked for.
    case fenced(TransactionOutcome?)
    /// Nothing yet: it is worth to ask again in a moment.
    case wait
  }

  /// How far it is.
  private enum Stage: Sendable {
    /// It wants to take over the name.
    case opening
    /// Nothing is under way.
    case idle
    /// Its records are on their way.
    case writing
    /// It wants the transaction to end so.
    case ending(TransactionOutcome)
  }

  private let name: TransactionalID
  private let brokers: Membership
  private var producer: Producer
  private var requests: RequestCounter
  private var stage = Stage.opening
  /// The epoch of its transaction, or of the next one.
  private(set) var epoch = ProducerEpoch.zero
  /// Who decides about transactions, for all that it was told, and the last question.
  private var coordinator: (node: NodeID, question: RequestID?)
  private var silence: Silence = Silence()
  /// Nil if it never leaves a silent coordinator.
  private let failover: Failover?

  /// Creates one life of the application, which asks some broker first.
  init(
    _ name: TransactionalID, settings: Producer.Settings, brokers: Membership,
    asking broker: NodeID, incarnation: Int, failover: Failover? = nil
  ) {
    self.failover = failover
    (self.name, self.brokers) = (name, brokers)
    requests = RequestCounter(incarnation: incarnation)
    coordinator = (broker, nil)
    producer = Producer(
      id: name.producer, transactional: name, settings: settings, brokers: brokers,
      incarnation: incarnation)
  }

  /// Whether the next transaction may begin.
  var isIdle: Bool { if case .idle = stage { true } else { false } }
  /// Whether records are on their way.
  var isWriting: Bool { if case .writing = stage { true } else { false } }

  /// Tells a partition that something else than records belongs to the transaction.
  var stamp: ProducerStamp {
    ProducerStamp(id: name.producer, epoch: epoch, sequence: 0, transactional: name)
  }
}

/// What the application wants.
extension TransactionSession {
  /// Takes over the name: what others have under way under it is aborted.
  mutating func open(_ effects: inout Effects<LogMessage>) {
    stage = .opening
    ask(&effects)
  }

  /// Goes on in an epoch that it knows, without fencing anybody.
  mutating func resume(in epoch: ProducerEpoch) {
    self.epoch = epoch
    producer.begin(in: epoch)
    stage = .idle
  }

  /// Begins a transaction with records, each for its partition.
  mutating func write(
    _ records: [RecordSource.Addressed], _ effects: inout Effects<LogMessage>
  ) {
    stage = .writing
    producer.write(records, &effects)
  }

  /// Wants the transaction to end in some way.
  mutating func end(_ outcome: TransactionOutcome, _ effects: inout Effects<LogMessage>) {
    stage = .ending(outcome)
    ask(&effects)
  }

  /// Asks again for whatever no broker has answered.
  mutating func askAgain(_ effects: inout Effects<LogMessage>) {
    if isWriting { producer.retry(&effects) } else { ask(&effects) }
  }

  /// Moves to the connection that a broker names after a reset.
  mutating func reconnect(
    to broker: NodeID, on connection: ConnectionID, _ effects: inout Effects<LogMessage>
  ) {
    producer.reconnect(to: broker, on: connection, resending: isWriting, &effects)
  }

  private var writtenInWords: Sentence {
    producer.written.isEmpty ? "" : ", with \(producer.written.map(\.record).inWords)"
  }

  private mutating func ask(_ effects: inout Effects<LogMessage>) {
    let body: TransactionRequest.Body
    switch stage {
    case .idle, .writing: return
    case .opening: body = .open
    case .ending(let outcome): body = .end(epoch, outcome)
    }
    let request = TransactionRequest(id: requests.next(), producer: name, body: body)
    if case .ending(let outcome) = stage {
      effects.note(
        """
        the producer asks to \(outcome == .committed ? "commit" : "abort") \
        \(name.producer.transaction(in: epoch))\(writtenInWords)
        """)
    }
    coordinator.question = request.id
    coordinator.node =
      silence.ask(coordinator.node, at: effects.now, under: failover) ?? coordinator.node
    effects.send(.transaction(request), to: coordinator.node)
  }
}

/// What brokers answer.
extension TransactionSession {
  /// Understands an answer; nil if it is none to this session.
  mutating func hear(_ message: LogMessage, _ effects: inout Effects<LogMessage>) -> News? {
    switch message {
    case .produced(let reply) where isWriting && producer.awaits(reply):
      // This session has not asked for a commit yet, and no other can.
      if reply.outcome == .fenced { return lose(nil) }
      if producer.hear(reply, &effects) { return .wait }
      return producer.isDone ? .written : nil
    case .transacted(let reply) where reply.id == coordinator.question:
      coordinator.question = nil
      silence.end()
      return hear(reply.body, &effects)
    default: return nil
    }
  }

  private mutating func hear(
    _ answer: TransactionReply.Body, _ effects: inout Effects<LogMessage>
  ) -> News {
    var wanted: TransactionOutcome?
    if case .ending(let outcome) = stage { wanted = outcome }
    switch answer {
    case .ready(let epoch):
      let written = producer.written
      resume(in: epoch)
      return .ready(after: wanted, written)
    case .notCoordinator(let hint):
      coordinator.node = hint ?? brokers.choose(effects.choose())
      return .wait
    case .busy, .joined, .listed: return .wait
    // A copy of the question may have been heard before somebody else took over.
    case .fenced: return lose(wanted)
    }
  }

  private mutating func lose(_ wanted: TransactionOutcome?) -> News {
    stage = .opening
    return .fenced(wanted)
  }
}

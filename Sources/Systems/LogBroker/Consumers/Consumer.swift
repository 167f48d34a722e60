import Determinism
import Histories
import ProtocolKit

/// A member of a group: it polls the partitions that it owns, lets records take effect, and commits offsets.
///
/// Like most clients it has one thread that works and another one that says that it lives. Partitions change
/// hands only in `poll`, between two batches: it finishes what it has begun, commits, and then gives them up.
struct Consumer: StateMachine {
  typealias Message = LogMessage
  typealias Configuration = ConsumerConfiguration

  enum Timer: UInt64, Sendable {
    /// The next sign of life.
    case heartbeat = 1
    /// The next look at the brokers.
    case poll
    /// An answer from the coordinator.
    case group
    /// The work on a record is done.
    case work
    /// An answer from the sink.
    case sink
    /// An answer to what it asked for its transaction.
    case transaction
  }

  /// A partition that it owns.
  struct Claim: Sendable {
    var reader: PartitionReader
    /// What has come and is not polled yet.
    var arrived: [PartitionReader.Item] = []
    /// Behind the last record that it is done with, and whether the group knows.
    var done: GroupOffset?
    var isCommitted = true
    /// The offset that it began with or committed last.
    var stored: GroupOffset?
  }

  /// What the application works on.
  struct Batch: Sendable {
    /// The records that are left, each with the place behind it.
    var items: ArraySlice<(record: Record, next: GroupOffset)> = []
    /// The same as the poll returned them, for the story of a batch that takes too long.
    var whole: ArraySlice<(record: Record, next: GroupOffset)> = []
    /// The place behind the last record of each partition.
    var ends: [GroupOffset] = []
    /// What was made of the records before, where that goes back to the log.
    var results: [RecordSource.Addressed] = []
  }

  let configuration: Configuration
  var client: SequentialClient
  var requests: RequestCounter
  var group: GroupClient
  var claims = SortedMap<PartitionID, Claim>()
  /// Whether it left partitions over when it shared them out: others had not given them up yet.
  var leavesOver = false
  /// What it owns from the next poll on, and how far the group was.
  var share: (partitions: [PartitionID], offsets: [GroupOffset])?
  var batch: Batch?
  var polledAt = LocalTime(nanoseconds: 0)
  var autoCommittedAt: LocalTime = LocalTime(nanoseconds: 0)
  /// The offsets of partitions that it has given up; empty but for a known bug.
  var revoked: SortedMap<PartitionID, GroupOffset> = SortedMap()
  /// How it writes results to the log; nil if records take effect elsewhere.
  var session: TransactionSession?
  /// What it asked of the sink.
  var effect: RequestID?
  /// With long polls, the timer `poll`.
  var alarm: Alarm = Alarm()

  var options: ConsumerOptions { configuration.options }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.configuration = configuration
    client = configuration.client(id, incarnation: recovery.incarnation)
    requests = RequestCounter(incarnation: recovery.incarnation)
    group = GroupClient(
      MemberID(id, incarnation: recovery.incarnation), brokers: configuration.brokers,
      isOrdered: configuration.isOrdered)
    session = configuration.session(of: id, incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    autoCommittedAt = effects.now
    effects.setTimer(Timer.heartbeat, after: options.group.heartbeat)
    effects.setTimer(Timer.poll, after: configuration.backoff.betweenPolls)
    if session != nil { openSession(&effects) }
    poll(&effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .grouped(let reply):
      if let news = group.hear(reply, &effects) { hear(news, &effects) }
    case .fetched(let reply):
      take(reply, &effects)
      // A consumer that was sent elsewhere waits a little, so that elections can end.
      if case .notLeader = reply.content { return planPoll(&effects) }
    case .applied(let reply):
      if reply.id == effect { finishRecord(&effects) }
    case .produced, .transacted:
      if let news = session?.hear(message, &effects) { hear(news, &effects) }
    case .reset(let connection):
      group.reconnect(to: sender, on: connection, &effects)
      session?.reconnect(to: sender, on: connection, &effects)
    default: preconditionFailure("consumers get nothing but answers")
    }
    poll(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .heartbeat: beat(&effects)
    case .poll:
      alarm.ring()
      if !configuration.backoff.pollsLong {
        effects.setTimer(Timer.poll, after: configuration.backoff.betweenPolls)
      }
      poll(&effects)
    case .group:
      guard group.open != nil else { return }
      effects.setTimer(Timer.group, after: options.timeout)
      group.askAgain(&effects)
    case .work: applyRecord(&effects)
    case .sink: missAnswer(&effects)
    case .transaction:
      effects.setTimer(Timer.transaction, after: options.timeout)
      session?.askAgain(&effects)
    }
  }
}

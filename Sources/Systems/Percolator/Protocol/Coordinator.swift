import Determinism
import ProtocolKit
import Workloads

/// Drives the transactions of its users, and has nothing on disk: whatever it leaves behind, others end.
///
/// The client of Percolator, beside its users. A transaction locks all keys that it changes, takes its commit
/// timestamp and commits its primary: with that it is committed, and the other keys only have to hear of it.
struct Coordinator: StateMachine {
  typealias Message = PercolatorMessage
  typealias Configuration = PercolatorConfiguration

  /// Wakes the coordinator for one operation.
  struct Timer: RawRepresentable, Sendable, CustomStringConvertible {
    let rawValue: UInt64
    var operation: RequestID { RequestID(rawValue) }
    var description: String { "wait for operation \(rawValue)" }
  }

  let id: NodeID
  let configuration: PercolatorConfiguration
  /// The operations on their way, in the order of asking.
  private(set) var open = SortedMap<RequestID, OpenTransaction>()
  var numbers: RequestCounter
  /// The latest timestamp that it took from its clock.
  var latest = Timestamp(0)

  var defects: PercolatorDefects { configuration.defects }

  /// Creates a coordinator, which remembers nothing of an earlier life.
  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    self.id = id
    self.configuration = configuration
    numbers = RequestCounter(incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {}

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .request(let request): serve(request, for: sender, &effects)
    case .time(let question, let time):
      guard let operation = open.first(where: { $0.value.question == question })?.key
      else { return }
      take(time, for: operation, &effects)
    case .transaction(let start, let key, let word):
      guard let operation = open.first(where: { $0.value.start == start })?.key else { return }
      hear(word, about: key, in: operation, &effects)
    case .reply, .question, .close, .closed, .collect: break  // others get those
    }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    guard let transaction = open[timer.operation] else { return }
    if case .waiting(let time) = transaction.stage {
      return spread(timer.operation, at: time, &effects)
    }
    if mayGiveUp(transaction), effects.now - transaction.since > configuration.patience {
      let age = effects.now - transaction.since
      effects.note("\(id) times out after \(age) on \(transaction.progress), and rolls it back")
      rollBack(transaction, &effects)
      return finish(
        timer.operation, telling: transaction.request.action.isRead ? .failed : .unknown, &effects)
    }
    ask(timer.operation, &effects)
    // Asking for a lock that it has shows that it is alive.
    let hasLocks = transaction.stage == .locking || transaction.stage == .dating
    if hasLocks, let primary = transaction.changes.first, !transaction.awaited.contains(primary.key)
    {
      lock([primary], in: transaction, &effects)
    }
  }
}

/// Users.
extension Coordinator {
  private mutating func serve(
    _ request: DatabaseRequest<NoToken>, for client: NodeID, _ effects: inout Effects<Message>
  ) {
    let underWay = open.first {
      $0.value.request.user == request.user && $0.value.request.sequence == request.sequence
    }
    if let (key, transaction) = underWay {
      open[key]?.request = request
      open[key]?.client = client
      if case .spreading = transaction.stage { tell(transaction.outcome, to: key, &effects) }
      return
    }
    let operation = numbers.next()
    open[operation] = OpenTransaction(
      request, of: client, since: effects.now, question: numbers.next())
    ask(operation, &effects)
  }

  private mutating func finish(
    _ operation: RequestID, telling answer: DatabaseReply<NoToken>.Body,
    _ effects: inout Effects<Message>
  ) {
    tell(answer, to: operation, &effects)
    forget(operation, &effects)
  }

  private func tell(
    _ answer: DatabaseReply<NoToken>.Body, to operation: RequestID,
    _ effects: inout Effects<Message>
  ) {
    guard let asked = open[operation] else { return }
    effects.send(.reply(DatabaseReply(id: asked.request.id, body: answer)), to: asked.client)
  }

  /// Tells a user what a receipt says, unless it is about a later operation: no user waits for this one.
  private func tell(
    _ receipt: Receipt, to operation: RequestID, _ effects: inout Effects<Message>
  ) {
    guard let request = open[operation]?.request, request.sequence == receipt.sequence
    else { return }
    effects.observe(.told(receipt, to: request.user))
    tell(receipt.isDone ? .done : .failed, to: operation, &effects)
  }

  private mutating func forget(_ operation: RequestID, _ effects: inout Effects<Message>) {
    open[operation] = nil
    effects.cancelTimer(Timer(rawValue: operation.number))
  }
}

/// Answers.
extension Coordinator {
  mutating func take(
    _ time: Timestamp, for operation: RequestID, _ effects: inout Effects<Message>
  ) {
    guard let transaction = open[operation] else { return }
    switch transaction.stage {
    case .starting:
      let action = transaction.request.action
      effects.note(
        "\(id) begins transaction \(time) (\(action))\(source(of: transaction))\(action.subjects)")
      let receipt = action.isRead ? [] : [Key.receipt(of: transaction.request.user)]
      open[operation]?.begin(at: time, reading: configuration.keysSeen(by: action) + receipt)
    case .dating where configuration.commit == .asynchronous:
      effects.mark("commit-begun")
      open[operation]?.raise(to: time)
      open[operation]?.stage = .locking
    case .dating:
      effects.mark("commit-begun")
      effects.note(
        """
        \(id) takes \(time) as the commit timestamp of transaction \
        \(transaction.start)\(source(of: transaction))
        """
          + basis(of: transaction))
      open[operation]?.commit(
        transaction.changes.prefix(1).map(\.key), in: .deciding(at: time))
    case .reading, .locking, .waiting, .deciding, .spreading: return  // it has had its answer
    }
    ask(operation, &effects)
  }

  /// Which request to the oracle a timestamp answers, where there is an oracle.
  private func source(of transaction: OpenTransaction) -> String {
    configuration.clock == nil ? ", from timestamp request \(transaction.question.number)" : ""
  }

  /// What a transaction relies on, in words.
  private func basis(of transaction: OpenTransaction) -> Sentence {
    let action = transaction.request.action
    let seen = configuration.contents(for: action, seeing: transaction.seen)
    let words = zip(configuration.keysSeen(by: action), seen).map { "\($0) = \($1)" }
    return words.isEmpty ? "" : "; it read \(Sentence.list(words))"
  }

  private mutating func hear(
    _ word: Message.Word, about key: Key, in operation: RequestID,
    _ effects: inout Effects<Message>
  ) {
    guard let stage = open[operation]?.stage else { return }
    switch (word, stage) {
    case (.found(let version), .reading): open[operation]?.take(version, of: key)
    case (.locked(let time?), .locking):
      open[operation]?.raise(to: time)
    case (.locked, .locking), (.ended(.committed), .deciding), (.ended, .spreading),
      (.tooOld, .spreading):
      break
    case (.tooOld, _)
    where open[operation]?.survivesRefusal(of: key) == true && !defects.contains(.lateRefusalAborts):
      return
    case (.ended(.committed(let time)), .locking): return spread(operation, at: time, &effects)
    case (.ended(.rolledBack), .locking), (.ended(.rolledBack), .deciding), (.tooOld, .reading),
      (.tooOld, .locking), (.tooOld, .deciding):
      return tryAgain(operation, &effects)
    case (.found, _), (.locked, _), (.ended, _), (.tooOld, _): return  // It comes late, or twice.
    default: preconditionFailure("coordinators get nothing but answers from shards")
    }
    if open[operation]?.strike(key) ?? false { goOn(with: operation, &effects) }
  }

  /// Takes the next step, now that all keys have answered.
  private mutating func goOn(with operation: RequestID, _ effects: inout Effects<Message>) {
    guard let transaction = open[operation] else { return }
    switch transaction.stage {
    case .starting, .dating, .waiting: return  // it waits for a time
    case .reading:
      let action = transaction.request.action
      if action.isRead {
        let contents = configuration.contents(for: action, seeing: transaction.seen)
        return finish(operation, telling: .contents(contents), &effects)
      }
      if let known = transaction.known {
        effects.mark("receipt-found")
        tell(known, to: operation, &effects)
        return forget(operation, &effects)
      }
      open[operation]?.lock(configuration.changes(by: action, seeing: transaction.seen))
      if configuration.commit == .asynchronous { date(operation, &effects) }
    case .locking:
      if let time = transaction.earliest { return spread(operation, at: time, &effects) }
      date(operation, &effects)
    case .deciding(let time): return spread(operation, at: time, &effects)
    case .spreading: return forget(operation, &effects)
    }
    ask(operation, &effects)
  }

  /// Tells the user of a transaction that is committed, and then the keys that have not heard of it.
  private mutating func spread(
    _ operation: RequestID, at time: Timestamp, _ effects: inout Effects<Message>
  ) {
    guard let transaction = open[operation] else { return }
    if let wait = configuration.clock?.wait(until: time, at: effects.wallClock),
      !defects.contains(.noCommitWait)
    {
      effects.mark("commit-waited")
      effects.note(
        """
        \(id) starts the commit wait of transaction \(transaction.start): \(wait) until \(time) \
        is certainly past
        """)
      open[operation]?.commit([], in: .waiting(until: time))
      return effects.setTimer(Timer(rawValue: operation.number), after: wait)
    }
    effects.mark("committed")
    let wallClock = effects.wallClock
    effects.note(reporting(transaction, at: time, on: wallClock))
    tell(transaction.outcome, to: operation, &effects)
    let isPrimaryDone = if case .deciding = transaction.stage { true } else { false }
    let keys = transaction.changes.map(\.key).dropFirst(isPrimaryDone ? 1 : 0)
    if keys.isEmpty { return forget(operation, &effects) }
    open[operation]?.commit(Array(keys), in: .spreading(at: time))
    ask(operation, &effects)
  }

  private func reporting(
    _ transaction: OpenTransaction, at time: Timestamp, on wallClock: LocalTime
  ) -> Sentence {
    let note: Sentence =
      """
      \(id) reports transaction \(transaction.start) to its client as committed at \
      \(time)\(transaction.request.action.subjects)
      """
    guard let earliest = configuration.clock?.earliest(at: wallClock) else { return note }
    return "\(note); by its clock, time up to \(earliest.description) is certainly past"
  }

  /// Asks for the timestamp from which on others see the transaction.
  private mutating func date(_ operation: RequestID, _ effects: inout Effects<Message>) {
    open[operation]?.stage = .dating
    if !defects.contains(.earlyDate) { open[operation]?.question = numbers.next() }
    guard effects.isNarrated, configuration.commit == .twoPhase, let transaction = open[operation]
    else { return }
    effects.note(
      """
      \(id) has prewritten all keys of transaction \(transaction.start), and asks for a commit \
      timestamp in timestamp request \(transaction.question.number)
      """)
  }

  /// Begins anew after a pause: somebody else was faster.
  private mutating func tryAgain(_ operation: RequestID, _ effects: inout Effects<Message>) {
    guard let transaction = open[operation] else { return }
    effects.note(
      "\(id) rolls back transaction \(transaction.start), and will retry with a new timestamp")
    rollBack(transaction, &effects)
    open[operation]?.stage = .starting
    open[operation]?.question = numbers.next()
    let pause = effects.choose().between(.milliseconds(1), configuration.resend)
    effects.setTimer(Timer(rawValue: operation.number), after: pause)
  }
}

import Determinism
import Histories
import ProtocolKit

/// A client that reads the log from its beginning, ledger after ledger.
struct LedgerReader: StateMachine {
  typealias Message = LedgerMessage
  typealias Configuration = LedgerClient.Configuration

  enum Timer: UInt64, Sendable {
    /// The next poll.
    case think = 1
    /// Time to ask again.
    case retry
  }

  private var client: LedgerClient
  /// The ledger that it reads, where that begins in the log, and the next entry that it wants.
  private var ledger = LedgerID(0)
  private var base: UInt64 = 0
  private var next = EntryNumber.zero
  /// How many entries of the ledger may be read.
  private var end = EntryNumber.zero
  /// What has arrived since the last poll, which begins there in the log.
  private var arrived: (values: [Int64], from: UInt64) = ([], 0)

  private var workload: LedgerWorkload { client.configuration.workload }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    client = LedgerClient(id: id, configuration: configuration, incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.think, after: workload.thinkLongest)
    ask(&effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    guard timer == .think else { return ask(&effects) }
    client.history.invoke("poll", key: .none, input: .polling, &effects)
    finish(&effects)
  }

  /// Asks for the next entry, and whether there are more.
  private mutating func ask(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.retry, after: workload.timeout)
    client.askMetadata(&effects)
    guard let state = client.known[safely: ledger] else { return }
    if next < end {
      let questions = state.bookies(of: next).map { bookie in
        (BookieRequest.Body.read(next, fencing: false), to: bookie)
      }
      client.ask(questions, about: ledger, &effects)
    } else if state.end == nil {
      let questions = state.bookies.map { (BookieRequest.Body.confirmed(fencing: false), to: $0) }
      client.ask(questions, about: ledger, &effects)
    }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    let before = (ledger, next, end)
    switch message {
    case .told(let reply): client.hear(reply)
    case .reply(let reply) where reply.ledger == ledger:
      switch reply.body {
      case .confirmed(let confirmed): end = max(end, confirmed)
      case .entry(let entry) where entry.number == next && next < end: take(entry.value)
      case .entry, .missing: return  // Another bookie may have the one that is next.
      case .added, .fenced: preconditionFailure("readers add nothing")
      }
    case .reply: return  // It is about a ledger that has been read.
    case .ask, .request: preconditionFailure("readers answer no questions")
    }
    turnPage()
    finish(&effects)
    // An answer that says nothing new must not lead to more questions.
    if before != (ledger, next, end) { ask(&effects) }
  }

  private mutating func take(_ value: Int64) {
    if arrived.values.isEmpty { arrived.from = base + next.number }
    arrived.values.append(value)
    next = next.next
  }

  /// Goes on with the next ledger when this one is closed and read.
  private mutating func turnPage() {
    guard let closed = client.known[safely: ledger]?.end else { return }
    end = closed
    guard next >= closed else { return }
    base += closed.number
    (ledger, next, end) = (ledger.next, .zero, .zero)
  }

  /// Ends a poll as soon as there is anything.
  private mutating func finish(_ effects: inout Effects<Message>) {
    guard client.history.isBusy, !arrived.values.isEmpty else { return }
    client.history.complete(.ok(.polled(arrived.values, from: arrived.from)), &effects)
    effects.observe(.polled(arrived.from + UInt64(arrived.values.count)))
    arrived.values.removeAll()
    effects.setTimer(Timer.think, between: workload.thinkShortest, and: workload.thinkLongest)
  }
}

extension [Ledger] {
  /// A ledger, if it is known.
  fileprivate subscript(safely id: LedgerID) -> Ledger? {
    id.number < UInt64(count) ? self[Int(id.number)] : nil
  }
}

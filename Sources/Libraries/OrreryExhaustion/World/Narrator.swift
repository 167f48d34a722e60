import Determinism
import Exploration
import Histories
import ProtocolKit
import Simulation

/// Turns the moves of a path into the events that the simulator would have recorded.
struct Narrator {
  private struct Copy {
    let letter: ID
    let sentBy: EventID
    var wasDelivered: Bool = false
  }

  private(set) var path: UntimedPath = UntimedPath()
  private var instant: Instant = .start
  /// The letters in the network, oldest first.
  private var mail: [Copy] = []
  /// The positions that machines know the operations by, in the order of the history.
  private var operations: [Int] = []
  /// For each node the events that last set each timer, asked for a sync, and crashed it.
  private var causes: [(timers: [UInt64: EventID], sync: EventID, crash: EventID)]

  private let mergesCopies: Bool

  init(nodeCount: Int, mergesCopies: Bool) {
    self.mergesCopies = mergesCopies
    causes = Array(repeating: ([:], .genesis, .genesis), count: nodeCount)
  }

  mutating func tell(_ move: Move, step: ID, from state: Words, in table: StepTable, isLast: Bool) {
    let before: LocalState = table.locals[state[Layout.locals + move.node]]
    var details: [TraceNote] = []
    var (kind, cause, content) = heading(of: move, at: before, in: table)
    if let letter = move.letter.map({ state[$0] }),
      let place = mail.firstIndex(where: { $0.letter == letter })
    {
      let words: String = table.cluster.words(forMessage: table.letters[letter].message)
      (cause, content) = (mail[place].sentBy, .message(words, from: table.letters[letter].sender))
      details = take(at: place, by: move, isUp: before.machine != nil)
    }
    let detail: StepTable.Detail? = move.input.map { _ in table.details[Int(step)] }
    let reaction: Reaction? = detail?.handling.map {
      table.cluster.react(
        to: $0.call, at: $0.before, path: detail?.path ?? 0, moment: .zero, isNarrated: true)
    }
    // A first start at which nothing happens gets no step of its own, unless the path ends there.
    let isSilent: Bool = kind == .start && reaction?.isSilent == true && !isLast
    if !isSilent { instant = instant + .milliseconds(1) }
    if let reaction { details += notes(of: reaction, at: before) }
    let after: LocalState = move.input == nil ? before : table.locals[table.steps[Int(step)].local]
    let machine: (any StateMachine)? = after.machine.map(table.cluster.machine)
    let event: EventID = path.recorder.append(
      kind, at: before.node, instant: instant, cause: cause, content: content, details: details,
      leads: machine?.isLeading ?? false)
    path.machines.append(machine)
    if kind == .aimedCrash { causes[move.node].crash = event }
    guard let reaction else { return }
    mail += table.letters(of: step).map { Copy(letter: $0, sentBy: event) }
    for request in reaction.requests.timers { causes[move.node].timers[request.timer] = event }
    for case .sync in reaction.requests.journal { causes[move.node].sync = event }
  }

  /// Takes a letter out of the network, or a copy of it, and says what is special about its arrival.
  private mutating func take(at place: Int, by move: Move, isUp: Bool) -> [TraceNote] {
    var copy: Copy = mail.remove(at: place)
    guard move.input != nil else { return [.isLost(isUp ? .chance : .recipientDown)] }
    let notes: [TraceNote] = copy.wasDelivered ? [.other("it is a duplicate")] : []
    copy.wasDelivered = true
    // Of merged copies, one that has not arrived yet comes next.
    if move.budget == .duplicates { mail.insert(copy, at: mergesCopies ? mail.count : place) }
    return notes
  }

  /// What a move is, but for its letter.
  private func heading(
    of move: Move, at local: LocalState, in table: StepTable
  ) -> (kind: EventKind, cause: EventID, content: TraceEvent.Content) {
    let (node, causes, number) = (local.node, causes[move.node], Int(move.input?.number ?? 0))
    let records = { (count: Int) in count == 1 ? "1 record" : "\(count) records" }
    switch move.input?.kind {
    case .letter, nil: return (.deliver, .genesis, .other(""))
    case .start where local.incarnation == 0: return (.start, .genesis, .other("\(node) starts"))
    case .start:
      let found: String = records(local.journal.survivors.count)
      return (.aimedRestart, causes.crash, .other("\(node) restarts with \(found) in its journal"))
    case .timer:
      let timer: UInt64 = local.timers[number]
      let name: String = table.cluster.name(ofTimer: timer, in: local.machine ?? 0)
      return (.timer, causes.timers[timer] ?? .genesis, .timer(name))
    case .sync:
      let count: Int = Int(local.journal.syncUnderWay?.count ?? 0)
      return (.journalSynced, causes.sync, .other("\(node) has synced \(records(count))"))
    case .crash: return (.aimedCrash, .genesis, .other("the process of \(node) crashes"))
    case .powerLoss:
      let loss: String =
        number == 0 ? "" : ", and with it the last \(records(number)) of its journal"
      return (
        .aimedCrash, .genesis,
        .other("\(node) loses power\(loss.replacing("last 1 ", with: "last "))")
      )
    }
  }

  private mutating func notes(of reaction: Reaction, at local: LocalState) -> [TraceNote] {
    var notes: [TraceNote] = []
    var next: Int = local.nextOperation
    for event in reaction.requests.clientEvents {
      switch event {
      case .invoke(let invocation):
        operations.append(next)
        next += 1
        notes.append(.asks(path.history.invoke(invocation, at: instant), invocation))
      case .complete(let operation, let completion):
        guard let place = operations.firstIndex(of: operation.position),
          path.history.operations[place].completedAt == nil
        else { continue }
        path.history.complete(OperationID(place), as: completion, at: instant)
        notes.append(
          .learns(OperationID(place), path.history.operations[place].invocation, completion))
      }
    }
    return notes + reaction.requests.marks.map { .mark("\($0)") }
      + reaction.requests.notes.map { .told($0) }
  }
}

extension Reaction {
  fileprivate var isSilent: Bool {
    sent.isEmpty && requests.clientEvents.isEmpty && requests.notes.isEmpty
      && requests.journal.isEmpty && choices.combinations == 1
  }
}

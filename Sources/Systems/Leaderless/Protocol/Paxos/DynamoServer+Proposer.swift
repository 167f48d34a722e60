import Determinism
import ProtocolKit
import Workloads

/// How a server carries out a request so that all replicas agree on one after the other.
///
/// Cassandra calls it a light-weight transaction: prepare and promise, read, propose and accept, commit. Who
/// only reads, or finds something else than it expected, proposes what is there once more. So whatever another
/// proposer has left half done is finished or passed over for good, as in Rystsov's *CASPaxos* (2018), and a
/// majority has the latest version before anything comes after it.
extension DynamoServer {
  /// What a proposer hears in one ballot.
  struct Round: Sendable {
    let ballot: HybridTime
    /// What acceptors had accepted, and what they hold.
    var promises = SortedMap<NodeID, (accepted: Proposal?, cell: Cell)>()
    /// What the key held, and what it is to hold; nil before a majority has promised.
    var step: (from: Cell, to: Cell)?
    var accepted = NodeSet()
    var refused = NodeSet()
  }

  /// Whether replicas must agree before a request shows or changes anything.
  func needsAgreement(_ action: DatabaseAction) -> Bool {
    guard options.isSerial, options.defects.contains(.plainWrites) else { return options.isSerial }
    if case .compareAndSet = action { return true }
    return action.isRead
  }

  /// Begins with a ballot that is later than all that it has heard of.
  mutating func openBallot(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard let task = tasks[number], task.stage == .agreeing else { return }
    let time = clock.next(at: effects.wallClock)
    let ballot = HybridTime(wall: time.wall, count: time.count, actor: proposer)
    tasks[number]?.round = Round(ballot: ballot)
    // Messages may be lost: who hears too little tries again.
    effects.setTimer(
      Timer.ballot(number), between: options.standInAfter, and: options.standInAfter * 2)
    ask(BallotQuestion(request: number, ballot: ballot, key: task.key), &effects)
  }

  private mutating func ask(_ question: BallotQuestion, _ effects: inout Effects<Message>) {
    for replica in ring.readers(of: question.key, at: store.stage) {
      tell(.ballot(question), to: replica, &effects)
    }
  }

  /// Hears an acceptor, and goes on once a majority says the same.
  mutating func hear(
    _ answer: BallotAnswer, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    let number = answer.request
    guard let task = tasks[number], task.stage == .agreeing, effects.now < task.deadline,
      var round = task.round, round.ballot == answer.ballot
    else { return }
    switch answer.body {
    case .promised(let accepted, let cell):
      guard round.step == nil else { return }
      round.promises[sender] = (accepted, cell)
      tasks[number]?.round = round
      if round.promises.count == task.copies.asked { propose(number, &effects) }
    case .accepted:
      round.accepted.insert(sender)
      tasks[number]?.round = round
      if round.accepted.count == task.copies.told { commit(number, &effects) }
    case .refused(let later):
      clock.observe(later)
      round.refused.insert(sender)
      tasks[number]?.round = round
      guard options.replicas - round.refused.count < task.copies.asked else { return }
      effects.mark("ballot-refused")
      let pause = effects.choose().between(.milliseconds(1), options.standInAfter)
      effects.setTimer(Timer.ballot(number), after: pause)
    }
  }
}

/// What comes of a ballot.
extension DynamoServer {
  /// Proposes what the key is to hold, by what it holds now.
  private mutating func propose(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard var task = tasks[number], var round = task.round else { return }
    let present = present(in: round, &effects)
    let mine = present.known[proposer]
    var next = present
    if let first = task.proposed.first, mine >= first.dot.counter {
      // Later requests of this server hide whether an earlier ballot of this one took effect.
      guard task.proposed.contains(where: { $0.dot.counter == mine }) else {
        return giveUp(number, &effects)
      }
    } else if let contents = contents(after: task.request.action, on: present) {
      let version = Version(
        dot: Dot(proposer, counter: nextNumber().number), time: round.ballot, contents: contents)
      task.proposed.append(version)
      next.put(version, seen: VersionVector(), by: options.rules)
      effects.observe(.wrote(key: task.key, version, seen: VersionVector()))
    }
    effects.mark("proposed")
    round.step = (from: present, to: next)
    task.round = round
    tasks[number] = task
    effects.note(proposal(in: round, of: task.key, from: present, to: next))
    if next == present, options.defects.contains(.answersUnproposed) {
      return commit(number, &effects)
    }
    ask(
      BallotQuestion(
        request: number, ballot: round.ballot, key: task.key,
        proposal: Proposal(ballot: round.ballot, cell: next)), &effects)
  }

  /// What a key holds after all that was agreed on, and after what may have been.
  private func present(in round: Round, _ effects: inout Effects<Message>) -> Cell {
    let held = round.promises.values.reduce(into: Cell()) { $0.merge($1.cell, by: options.rules) }
    let last = round.promises.values.compactMap(\.accepted).max { $0.ballot < $1.ballot }
    guard let last, !options.defects.contains(.openProposalsIgnored) else { return held }
    if last.cell.versions != held.versions { effects.mark("open-proposal") }
    var cell = last.cell
    cell.merge(held, by: options.rules)
    return cell
  }

  /// What an action leaves under a key; nil if it changes nothing.
  private func contents(after action: DatabaseAction, on present: Cell) -> [Int64]? {
    if case .compareAndSet(_, let expected, let value) = action {
      return present.contents.first == expected ? [value] : nil
    }
    return action.isRead ? nil : contents(of: action, seen: [])
  }

  /// Lets replicas hold what was agreed on; enough of them make an answer.
  private mutating func commit(_ number: RequestID, _ effects: inout Effects<Message>) {
    guard var task = tasks[number], let round = task.round, let step = round.step else { return }
    effects.note(
      """
      \(id) commits \(KeyedCell(key: task.key, cell: step.to).words) in \(ballot: round.ballot), \
      accepted by \(round.accepted.count) of \(options.replicas, of: "replica") (quorum \(task.copies.told))
      """)
    effects.observe(
      .agreed(
        key: task.key, round.ballot, from: step.from.versions.first, to: step.to.versions.first))
    let mine = step.to.known[proposer]
    task.version = task.proposed.first { $0.dot.counter == mine }
    task.cell = step.to
    for (node, promise) in round.promises where promise.cell == task.cell {
      task.stored.insert(node)
    }
    task.stage = .storing
    tasks[number] = task
    guard isStored(task) || task.cell.isEmpty else { return spread(number, &effects) }
    answer(number, &effects)
    finish(number, &effects)
  }
}

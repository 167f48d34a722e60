import Determinism
import ProtocolKit
import Workloads

/// What must hold between a coordinator and its participants after every event.
struct CommitInvariants: Invariants, RuleKeeper {
  typealias Machine = CommitCluster

  /// What a node said about a transaction, to be held against the disk of the node that said it.
  private struct Claim: Sendable {
    let transaction: TransactionID
    let word: CommitWord
  }

  private let coordinators: [NodeID]
  private let doubtBound: Nanoseconds?
  private let queue: NodeID?
  /// The groups of which each is one participant.
  private let groups: [Membership]
  private var messages = QueueGhost()
  private var transactions = SortedMap<TransactionID, TransactionGhost>()
  private var operations = SortedMap<UserOperation, OperationGhost>()
  /// What was said in the event that is judged.
  private var claims: [Claim] = []
  /// The transactions under way at each participant.
  private var underWay = SortedMap<NodeID, [TransactionID]>()
  private var underWayAtHeal = SortedMap<NodeID, [TransactionID]>()
  /// The commitments that coordinators had to tell of when all faults had ended.
  private var owedAtHeal: [TransactionID] = []
  private var serializability: SerializabilityGhost
  var counts = RuleCounts<CommitRule>()

  init(configuration: Machine.Configuration, nodeCount: Int) {
    coordinators = configuration.first.coordinators.nodes
    doubtBound = configuration.first.doubtBound
    queue = configuration.first.queue
    groups = configuration.first.groups
    serializability = SerializabilityGhost(groups: groups, queue: queue)
  }

  mutating func observeSend(of message: CommitMessage, from sender: NodeID, to recipient: NodeID) {
    guard case .transaction(let transaction, let word) = message else { return }
    serializability.observeSend(of: word, about: transaction, from: sender, to: recipient)
    switch word {
    case .vote(.yes), .ready, .decision(.commit), .acknowledgement:
      claims.append(Claim(transaction: transaction, word: word))
    case .work(let work) where !work.additions.isEmpty:
      let recipient = groups.participant(at: recipient)
      if recipient == queue { messages.begin(work, in: transaction) }
      let known = transactions[transaction]?.changers.contains(recipient) ?? false
      if !known { transactions[transaction, default: .init()].changers.append(recipient) }
    case .work, .worked, .wounded, .idle, .release, .prepare, .vote, .commitAlone, .precommit,
      .decision, .inquiry, .underWay, .inDoubt:
      break  // promises nothing
    }
  }

  mutating func observe(
    _ deed: CommitObservation, by node: NodeID
  ) throws(InvariantViolation) {
    let (member, node) = (node, groups.participant(at: node))
    switch deed {
    case .validated(let transaction, let reads):
      serializability.validate(reads, of: transaction, at: member)
    case .prepared(let transaction, let position):
      transactions[transaction, default: .init()].prepared[node] = position
    case .ready(let transaction, let position):
      transactions[transaction, default: .init()].ready[node] = position
    case .decided(let commitment, let position):
      try judge(commitment, at: Writing(node: node, position: position))
    case .ended(let transaction, let decision, let position):
      try judge(decision, on: transaction, by: node, at: position)
    case .answered(let answer, let position):
      try judge(answer, at: Writing(node: node, position: position))
    case .blocked(let waiting, let transaction, let span):
      try judge(waiting, blockedBy: transaction, at: node, for: span)
    case .settled(let transaction): transactions[transaction]?.isSettled = true
    case .gaveWay(let transaction, let other): try judge(transaction, givingWayTo: other, at: node)
    case .locked(let locked):
      underWay[node] = locked.map(\.transaction)
      try judge(locked, at: node)
    }
  }

  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    guard !claims.isEmpty else { return }
    let speaker = groups.participant(at: node)
    for claim in claims { try judge(claim, by: speaker, synced: synced) }
    claims.removeAll(keepingCapacity: true)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    serializability.forget(at: node, behind: journalEnd)
    for transaction in transactions.keys {
      transactions[transaction]?.forget(at: node, behind: journalEnd)
    }
    for operation in operations.keys {
      operations[operation]?.forget(at: node, behind: journalEnd)
    }
  }

  mutating func observeHeal() {
    underWayAtHeal = underWay
    owedAtHeal = transactions.keys.filter(isOwed)
  }

  /// Whether a coordinator still has to tell somebody of a commitment.
  private func isOwed(_ transaction: TransactionID) -> Bool {
    let ghost = transactions[transaction] ?? TransactionGhost()
    return !ghost.isSettled && ghost.committed.map { coordinators.contains($0.node) } ?? false
  }

  mutating func observeEnd() throws(InvariantViolation) {
    for (node, before) in underWayAtHeal {
      counts[.resolved] += 1
      guard let left = before.first(where: { underWay[node]?.contains($0) ?? false }) else {
        continue
      }
      throw CommitRule.resolved.broken(
        "a transaction is under way since before the faults healed",
        detail: "\(left) is still unresolved at \(node) long after the heal, and holds its locks")
    }
    try serializability.judge(counts: &counts)
    guard let owed = owedAtHeal.first(where: isOwed) else { return }
    throw CommitRule.resolved.broken(
      "a coordinator has not made sure that everybody knows of a commitment",
      detail: "\(owed) was committed before the heal, but its coordinator never collected all acks"
    )
  }
}

/// Decisions.
extension CommitInvariants {
  private mutating func judge(
    _ commitment: Commitment, at writing: Writing
  ) throws(InvariantViolation) {
    let transaction = commitment.transaction
    transactions[transaction, default: .init()].committed = writing
    try judgeVotes(on: transaction, committedBy: writing.node)
    try judgeDecisions(on: transaction)
    let operation = UserOperation(commitment.answer)
    counts[.truthful] += 1
    if let earlier = operations[operation]?.committed, earlier.transaction != transaction {
      throw CommitRule.truthful.broken(
        "an operation took effect twice",
        detail:
          "\(commitment.answer.operation) was executed twice, by \(earlier.transaction) and by \(transaction)"
      )
    }
    if operations[operation]?.told?.isDone == false {
      throw CommitRule.truthful.broken(
        "an operation took effect after its user was told that it failed",
        detail: """
          \(transaction) committed \(commitment.answer.operation) after the client had been told \
          that it failed
          """)
    }
    operations[operation, default: .init()].committed = (transaction, writing)
  }

  private mutating func judgeVotes(
    on transaction: TransactionID, committedBy node: NodeID
  ) throws(InvariantViolation) {
    guard let ghost = transactions[transaction] else { return }
    counts[.unanimous] += 1
    guard let silent = ghost.changers.first(where: { ghost.prepared[$0] == nil }) else { return }
    throw CommitRule.unanimous.broken(
      "a transaction committed without the vote of a participant",
      detail: "\(node) committed \(transaction) before participant \(silent) had voted")
  }

  private mutating func judge(
    _ answer: Answer, at writing: Writing
  ) throws(InvariantViolation) {
    let operation = UserOperation(answer)
    counts[.truthful] += 1
    let isCommitted = operations[operation]?.committed != nil
    guard isCommitted == answer.isDone else {
      throw CommitRule.truthful.broken(
        answer.isDone
          ? "a user was told of an effect that there is not"
          : "a user was told that something failed which was committed",
        detail: """
          \(writing.node) reports that \(answer)\(about: answer.operation), but it is \
          \(isCommitted ? "" : "not ")committed
          """)
    }
    operations[operation, default: .init()].told = (answer.isDone, writing)
  }

  private mutating func judge(
    _ decision: Decision, on transaction: TransactionID, by node: NodeID,
    at position: JournalPosition
  ) throws(InvariantViolation) {
    counts[.finalDecision] += 1
    if let earlier = transactions[transaction]?.ended[node], earlier.decision != decision {
      throw CommitRule.finalDecision.broken(
        "a participant decided otherwise than before",
        detail: "\(node) \(decision) \(transaction) after it had \(earlier.decision) it")
    }
    // A one-phase commit of an operation that was done before ends without having prepared a change.
    if decision == .commit, transactions[transaction]?.prepared[node] != nil {
      serializability.commit(transaction, at: Writing(node: node, position: position))
    }
    transactions[transaction, default: .init()].ended[node] = TransactionGhost.End(
      decision: decision, position: position)
    if node == queue {
      counts[.inTurn] += 1
      try messages.end(transaction, by: decision)
    }
    // Where participants can decide, they need all votes too.
    if decision == .commit, transactions[transaction]?.changers.count ?? 0 > 1 {
      try judgeVotes(on: transaction, committedBy: node)
    }
    try judgeDecisions(on: transaction)
  }

  private mutating func judgeDecisions(
    on transaction: TransactionID
  ) throws(InvariantViolation) {
    guard let ghost = transactions[transaction] else { return }
    counts[.sameDecision] += 1
    let aborted = ghost.ended.first { $0.value.decision == .abort }?.key
    let committed =
      ghost.ended.first { $0.value.decision == .commit }?.key
      ?? ghost.committed?.node
    guard let aborted, let committed else { return }
    throw CommitRule.sameDecision.broken(
      "a transaction was committed by one node and aborted by another",
      detail: "\(committed) committed \(transaction), but \(aborted) aborted it")
  }
}

/// Promises.
extension CommitInvariants {
  private mutating func judge(
    _ waiting: [TransactionID], blockedBy transaction: TransactionID, at node: NodeID,
    for span: Nanoseconds
  ) throws(InvariantViolation) {
    guard let doubtBound else { return }
    counts[.bounded] += 1
    guard span > doubtBound else { return }
    throw CommitRule.bounded.broken(
      "transactions wait for one that is in doubt, longer than was promised",
      detail: """
        \(transaction) has been in doubt at \(node) for \(span), longer than the bound of \
        \(doubtBound), and its locks block \(Sentence.list(waiting.map(\.description)))
        """)
  }

  private mutating func judge(
    _ claim: Claim, by node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    counts[.durable] += 1
    let ghost = transactions[claim.transaction] ?? TransactionGhost()
    let written = place(of: claim.word, by: node, in: ghost)
    if let written, written <= synced { return }
    // A node that never voted has nothing to forget, and a wrong presumption misleads no node that knows the end.
    if case .acknowledgement(.abort) = claim.word, ghost.prepared[node] == nil { return }
    if case .decision = claim.word, coordinators.contains(node), ghost.isOver { return }
    throw CommitRule.durable.broken(
      written == nil
        ? "a node said what it has no record of" : "a node said what is not on its disk yet",
      detail: """
        \(node) sent \"\(claim.word)\" for \(claim.transaction) \
        \(written == nil ? "with no record of that in its log" : "before its log record was durable")
        """)
  }

  /// Where a node has written down what it says; nil if nowhere.
  private func place(
    of word: CommitWord, by node: NodeID, in ghost: TransactionGhost
  ) -> JournalPosition? {
    switch word {
    case .vote: ghost.prepared[node]
    case .ready: ghost.ready[node]
    case .decision where coordinators.contains(node): ghost.committed?.position
    case .decision(let decision), .acknowledgement(let decision):
      ghost.ended[node].flatMap { $0.decision == decision ? $0.position : nil }
    default: nil
    }
  }
}

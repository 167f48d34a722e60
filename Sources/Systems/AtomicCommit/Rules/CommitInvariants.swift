import Determinism
import ProtocolKit
import Workloads

/// What must hold between a coordinator and its participants after every event.
struct CommitInvariants: Invariants, RuleKeeper {
  typealias Machine = CommitCluster

  /// What a node said about a transaction, to be held against the disk of the node that said it.
  struct Claim: Sendable {
    let transaction: TransactionID
    let word: CommitWord
  }

  let coordinators: [NodeID]
  let doubtBound: Nanoseconds?
  let queue: NodeID?
  let hasThreePhases: Bool
  /// The groups of which each is one participant.
  let groups: [Membership]
  var messages = QueueGhost()
  var transactions = SortedMap<TransactionID, TransactionGhost>()
  var operations = SortedMap<UserOperation, OperationGhost>()
  /// What was said in the step that is judged; it may rest on entries that a group applies in the same step.
  private var claims: [Claim] = []
  /// The transactions under way at each participant.
  private var underWay = SortedMap<NodeID, [(transaction: TransactionID, work: Work)]>()
  private var underWayAtHeal = SortedMap<NodeID, [TransactionID]>()
  /// The commitments that coordinators had to tell of when all faults had ended.
  private var owedAtHeal: [TransactionID] = []
  var serializability: SerializabilityGhost
  var attempts: SortedMap<UserID, Attempt> = SortedMap()
  /// What users were told in the event that is judged.
  var replies: [Answer] = []
  private var decisions: JournalGhost<Decisions>
  private var stores: JournalGhost<Store>
  private var coordination: CoordinatorGhost
  /// The coordinator and participants that no other node stands in for.
  private let irreplaceable: [NodeID]
  private(set) var caveats: Caveats = Caveats()
  var counts = RuleCounts<CommitRule>()

  static var watchesSteps: Bool { true }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    coordinators = configuration.first.coordinators.nodes
    (decisions, stores) = (JournalGhost(nodeCount: nodeCount), JournalGhost(nodeCount: nodeCount))
    doubtBound = configuration.first.doubtBound
    queue = configuration.first.queue
    groups = configuration.first.groups
    hasThreePhases = configuration.first.variant == .threePhase
    serializability = SerializabilityGhost(groups: groups, queue: queue)
    coordination = CoordinatorGhost(patience: configuration.first.patience)
    irreplaceable =
      (configuration.first.variant == .consensus ? [] : [coordinators[0]])
      + (groups.isEmpty ? configuration.first.participants.nodes : []) + (queue.map { [$0] } ?? [])
    if !hasThreePhases { caveats.absent = [CommitRule.precommitted.rule.slug] }
  }

  mutating func observe(step: MachineStep<CommitMessage>) {
    coordination.now = step.now
    guard case .synced = step.input else { return }
    decisions.sync(step.node, through: step.synced)
    stores.sync(step.node, through: step.synced)
  }

  mutating func observeSend(of message: CommitMessage, from sender: NodeID, to recipient: NodeID) {
    if case .request(let request) = message {
      attempts[request.user] = Attempt(client: sender, request: request)
    } else if case .reply(let reply) = message {
      note(reply, to: recipient)
    }
    guard case .transaction(let transaction, let word) = message else { return }
    coordination.observeSend(of: word, about: transaction)
    serializability.observeSend(of: word, about: transaction, from: sender, to: recipient)
    switch word {
    case .vote(.yes), .ready, .decision(.commit), .acknowledgement:
      claims.append(Claim(transaction: transaction, word: word))
    case .work(let work) where !work.additions.isEmpty:
      let recipient = groups.participant(at: recipient)
      if recipient == queue { messages.begin(work, in: transaction) }
      transactions[transaction, default: .init()].ask(recipient)
    case .commitAlone: transactions[transaction]?.isLone = true
    case .work, .worked, .wounded, .idle, .release, .prepare, .vote, .precommit,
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
      try judgePrecommit(of: transaction, at: node)
    case .decided(let commitment, let position):
      try judge(commitment, at: Writing(node: node, position: position))
    case .ended(let transaction, let decision, let position):
      try judge(decision, on: transaction, by: node, at: position)
    case .answered(let answer, let position):
      try judge(answer, at: Writing(node: node, position: position))
    case .blocked(let waiting, let transaction, let span):
      try judge(waiting, blockedBy: transaction, at: node, for: span)
    case .settled(let transaction): transactions[transaction, default: .init()].isSettled = true
    case .gaveWay(let transaction, let other): try judge(transaction, givingWayTo: other, at: node)
    case .collected(let transaction, let position):
      transactions[transaction, default: .init()].collected = Writing(
        node: node, position: position)
    case .aborted(let transaction):
      transactions[transaction]?.isAborted = true
      try coordination.judge(abortOf: transaction, by: member, counts: &counts)
    case .refused(let transaction, let additions, let balances):
      try judge(refusalOf: transaction, adding: additions, to: balances, at: node)
    case .decisions(let event): try decisions.observe(event, at: member, counts: &counts)
    case .store(let event): try stores.observe(event, at: member, counts: &counts)
    case .locked(let locked):
      underWay[node, default: []] = locked
      try judge(locked, at: node)
    }
  }

  mutating func observe(
    _ machine: Machine, at node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    if coordinators.contains(node) {
      let oldest = machine.first?.open.keys.first
      coordination.note(oldest: oldest ?? machine.rest?.first?.machine?.open.keys.first, at: node)
    }
    guard !claims.isEmpty || !replies.isEmpty else { return }
    let speaker = groups.participant(at: node)
    for claim in claims { try judge(claim, by: speaker, synced: synced) }
    claims.removeAll(keepingCapacity: true)
    while let reply = replies.popLast() { try judge(reply: reply, by: node, synced: synced) }
  }

  mutating func observeWipe(of node: NodeID) {
    observeCrash(of: node, journalEnd: .start)
    decisions.wipe(node)
    stores.wipe(node)
  }

  /// Two-phase commit blocks for as long as a node that it needs is down.
  mutating func observeDeath(of node: NodeID) {
    guard irreplaceable.contains(node), caveats.waivers.isEmpty else { return }
    caveats.waive([CommitRule.resolved], by: "death")
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    decisions.forget(at: node, behind: journalEnd)
    stores.forget(at: node, behind: journalEnd)
    coordination.note(oldest: nil, at: node)
    serializability.forget(at: node, behind: journalEnd)
    for transaction in transactions.keys {
      transactions[existing: transaction].forget(at: node, behind: journalEnd)
    }
    for operation in operations.keys {
      operations[existing: operation].forget(at: node, behind: journalEnd)
    }
  }

  mutating func observeHeal() {
    guard caveats.waivers.isEmpty else { return }
    coordination.observeHeal()
    for (node, locked) in underWay { underWayAtHeal[node] = locked.map(\.transaction) }
    owedAtHeal = transactions.keys.filter(isOwed)
  }

  /// Whether a coordinator still has to tell somebody of a decision.
  private func isOwed(_ transaction: TransactionID) -> Bool {
    let ghost = transactions[transaction] ?? TransactionGhost()
    let record = ghost.committed ?? ghost.collected
    return !ghost.isSettled && record.map { coordinators.contains($0.node) } ?? false
  }

  mutating func observeEnd() throws(InvariantViolation) {
    for (node, before) in underWayAtHeal {
      counts[.resolved] += before.count
      let still: [TransactionID] = underWay[node]?.map(\.transaction) ?? []
      guard let left = before.first(where: still.contains) else { continue }
      throw CommitRule.resolved.broken(
        "a transaction is under way since before the faults healed",
        detail: "\(left) is still unresolved at \(node) long after the heal, and holds its locks")
    }
    try serializability.judge(counts: &counts)
    try coordination.observeEnd()
    guard let owed = owedAtHeal.first(where: isOwed) else { return }
    throw CommitRule.resolved.broken(
      "a coordinator has not made sure that everybody knows of a decision",
      detail: "\(owed) was logged before the heal, but its coordinator never collected all acks"
    )
  }
}

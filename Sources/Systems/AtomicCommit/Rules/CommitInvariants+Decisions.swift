import Determinism
import ProtocolKit

/// Decisions.
extension CommitInvariants {
  mutating func judge(
    _ commitment: Commitment, at writing: Writing
  ) throws(InvariantViolation) {
    let transaction = commitment.transaction
    transactions[transaction, default: .init()].committed = writing
    try judgeVotes(on: transaction, committedBy: writing.node)
    try judgeDecisions(on: transaction)
    try require(
      .finalDecision,
      that: !transactions[existing: transaction].isAborted || !coordinators.contains(writing.node),
      otherwise: "a coordinator decided otherwise than before",
      detail: "\(writing.node) committed \(transaction) after it had aborted it")
    if hasThreePhases, coordinators.contains(writing.node) {
      let isReady = transactions[transaction]?.ready.isEmpty == false
      try require(
        .precommitted, that: isReady, otherwise: "a transaction committed without a pre-commit",
        detail: "\(writing.node) committed \(transaction), which no participant has pre-committed")
    }
    let operation = UserOperation(commitment.answer)
    counts[.truthful] += 1
    if let earlier = operations[operation]?.committed, earlier.transaction != transaction {
      throw CommitRule.truthful.broken(
        "an operation took effect twice",
        detail:
          "\(commitment.answer.operation) was executed twice, by \(earlier.transaction) and by \(transaction)"
      )
    }
    if let ghost = operations[operation], ghost.hasFailed || ghost.told?.isDone == false {
      throw CommitRule.truthful.broken(
        "an operation took effect after its user was told that it failed",
        detail: """
          \(transaction) committed \(commitment.answer.operation) after the client had been told \
          that it failed
          """)
    }
    operations[operation, default: .init()].committed = (transaction, writing)
  }

  mutating func judgePrecommit(
    of transaction: TransactionID, at node: NodeID
  ) throws(InvariantViolation) {
    let silent = transactions[existing: transaction].silent
    try require(
      .precommitted, that: silent == nil,
      otherwise: "a transaction was pre-committed without the vote of a participant",
      detail: "\(node) pre-committed \(transaction) before \(silent ?? node) had voted")
  }

  private mutating func judgeVotes(
    on transaction: TransactionID, committedBy node: NodeID
  ) throws(InvariantViolation) {
    counts[.unanimous] += 1
    guard let silent = transactions[existing: transaction].silent else { return }
    throw CommitRule.unanimous.broken(
      "a transaction committed without the vote of a participant",
      detail: "\(node) committed \(transaction) before participant \(silent) had voted")
  }

  mutating func judge(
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

  mutating func judge(
    _ decision: Decision, on transaction: TransactionID, by node: NodeID,
    at position: JournalPosition
  ) throws(InvariantViolation) {
    counts[.finalDecision] += 1
    if !transactions.contains(key: transaction) { transactions[transaction] = TransactionGhost() }
    let earlier: Decision? = transactions[existing: transaction].ended[node]?.decision
    let isPrepared: Bool = transactions[existing: transaction].prepared.contains(key: node)
    // A late copy of a forgotten one-phase commit finds its operation done, and changes nothing.
    let isVoid = decision == .commit && !isPrepared && transactions[existing: transaction].isLone
    // Every member of a group shows each record, so a follower may show the abort after such a commit.
    if decision == .abort, transactions[existing: transaction].isAbortSuperseded { return }
    if isVoid, earlier == .abort {
      transactions[transaction]?.isAbortSuperseded = groups.contains { $0.nodes[0] == node }
    }
    if !isVoid, let earlier, earlier != decision {
      throw CommitRule.finalDecision.broken(
        "a participant decided otherwise than before",
        detail: "\(node) \(decision) \(transaction) after it had \(earlier) it")
    }
    // A one-phase commit of an operation that was done before ends without having prepared a change.
    if decision == .commit, isPrepared {
      serializability.commit(transaction, at: Writing(node: node, position: position))
    }
    // The first record of an outcome is the one that promises rest on.
    if earlier != decision {
      transactions[transaction, default: .init()].ended[node] = TransactionGhost.End(
        decision: decision, position: position)
    }
    if node == queue {
      counts[.inTurn] += 1
      try messages.end(transaction, by: decision)
    }
    // Where participants can decide, they need all votes too.
    if decision == .commit, transactions[existing: transaction].changers.count > 1 {
      try judgeVotes(on: transaction, committedBy: node)
    }
    try judgeDecisions(on: transaction)
  }

  private mutating func judgeDecisions(
    on transaction: TransactionID
  ) throws(InvariantViolation) {
    counts[.sameDecision] += 1
    guard let aborted = transactions[existing: transaction].participant(having: .abort),
      let ghost = transactions[transaction],
      let committed = ghost.participant(having: .commit) ?? ghost.committed?.node
    else { return }
    throw CommitRule.sameDecision.broken(
      "a transaction was committed by one node and aborted by another",
      detail: "\(committed) committed \(transaction), but \(aborted) aborted it")
  }
}

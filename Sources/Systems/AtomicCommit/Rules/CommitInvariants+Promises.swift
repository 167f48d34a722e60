import Determinism
import ProtocolKit

/// Promises.
extension CommitInvariants {
  mutating func judge(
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

  mutating func judge(
    _ claim: Claim, by node: NodeID, synced: JournalPosition
  ) throws(InvariantViolation) {
    counts[.durable] += 1
    let written =
      transactions.contains(key: claim.transaction)
      ? place(of: claim.word, by: node, in: transactions[existing: claim.transaction]) : nil
    if let written, written <= synced { return }
    let ghost = transactions[claim.transaction] ?? TransactionGhost()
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

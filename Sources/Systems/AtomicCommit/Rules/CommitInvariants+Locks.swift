import Determinism
import ProtocolKit

/// Locks.
extension CommitInvariants {
  mutating func judge(
    _ transaction: TransactionID, givingWayTo other: TransactionID, at node: NodeID
  ) throws(InvariantViolation) {
    counts[.oldestFirst] += 1
    guard transaction < other else { return }
    throw CommitRule.oldestFirst.broken(
      "a transaction gave way to a younger one",
      detail: "\(transaction) was wounded at \(node) by the younger \(other)")
  }

  mutating func judge(
    _ locked: [(transaction: TransactionID, work: Work)], at node: NodeID
  ) throws(InvariantViolation) {
    for place in locked.indices.dropFirst() {
      let holder = locked[place]
      counts[.locked] += 1
      guard let other = locked[..<place].first(where: { $0.work.conflicts(with: holder.work) })
      else { continue }
      throw CommitRule.locked.broken(
        "two transactions under way have touched the same account",
        detail:
          "\(holder.transaction) and \(other.transaction) both hold conflicting locks at \(node)"
      )
    }
  }
}

import Determinism
import ProtocolKit

/// Judges why coordinators abort, and that they keep no transaction open for ever.
struct CoordinatorGhost: Sendable {
  private let patience: Nanoseconds
  /// When each transaction began, by its coordinator's clock; nil once a participant gave a cause to abort.
  private var begun: SortedMap<TransactionID, LocalTime?> = SortedMap()
  /// The monotonic clock of the node whose step is judged.
  var now: LocalTime = LocalTime(nanoseconds: 0)
  /// The oldest undecided transaction of each coordinator.
  private var oldest: SortedMap<NodeID, TransactionID> = SortedMap()
  private var oldestAtHeal: SortedMap<NodeID, TransactionID> = SortedMap()

  init(patience: Nanoseconds) { self.patience = patience }

  mutating func observeSend(of word: CommitWord, about transaction: TransactionID) {
    if case .work = word, !begun.contains(key: transaction) {
      begun[transaction] = now
    } else if word == .wounded || word == .vote(.no) {
      begun[transaction] = .some(nil)
    }
  }

  mutating func note(oldest transaction: TransactionID?, at node: NodeID) {
    if oldest[node] != transaction { oldest[node] = transaction }
  }

  func judge(
    abortOf transaction: TransactionID, by node: NodeID, counts: inout RuleCounts<CommitRule>
  ) throws(InvariantViolation) {
    counts[.justified] += 1
    guard case let since?? = begun[transaction], now - since < patience else { return }
    throw CommitRule.justified.broken(
      "a coordinator aborted a transaction without cause",
      detail: """
        \(node) aborted \(transaction) after \(now - since), within its patience of \(patience), \
        although no participant had refused or wounded it
        """)
  }

  mutating func observeHeal() { oldestAtHeal = oldest }

  func observeEnd() throws(InvariantViolation) {
    for (node, transaction) in oldestAtHeal where oldest[node] == transaction {
      throw CommitRule.resolved.broken(
        "a coordinator has left a transaction undecided since before the faults healed",
        detail: "\(transaction) is still undecided at \(node) long after the heal")
    }
  }
}

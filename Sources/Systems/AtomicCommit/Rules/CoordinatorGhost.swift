import Determinism
import ProtocolKit

/// Judges why coordinators abort, and that they keep no transaction open for ever.
struct CoordinatorGhost: Sendable {
  private let patience: Nanoseconds
  /// When each transaction began, by its coordinator's clock; nil once a participant gave a cause to abort.
  private var begun: SortedMap<TransactionID, LocalTime?> = SortedMap()
  /// The transactions that began, and those that were aborted, in the event that is judged.
  private var beginning: [TransactionID] = []
  private var aborted: [TransactionID] = []
  /// The oldest undecided transaction of each coordinator.
  private var oldest: SortedMap<NodeID, TransactionID> = SortedMap()
  private var oldestAtHeal: SortedMap<NodeID, TransactionID> = SortedMap()

  init(patience: Nanoseconds) { self.patience = patience }

  mutating func observeSend(of word: CommitWord, about transaction: TransactionID) {
    if case .work = word, !begun.contains(key: transaction) {
      beginning.append(transaction)
    } else if word == .wounded || word == .vote(.no) {
      begun[transaction] = .some(nil)
    }
  }

  mutating func abort(_ transaction: TransactionID) { aborted.append(transaction) }

  mutating func note(oldest transaction: TransactionID?, at node: NodeID) {
    oldest[node] = transaction
  }

  mutating func observeClocks(
    after node: NodeID, clocks: some ClockReadings, counts: inout RuleCounts<CommitRule>
  ) throws(InvariantViolation) {
    guard !beginning.isEmpty || !aborted.isEmpty else { return }
    let now = clocks.monotonic(of: node)
    while let transaction = beginning.popLast() { begun[transaction] = now }
    while let transaction = aborted.popLast() {
      counts[.justified] += 1
      guard case let since?? = begun[transaction], now - since < patience else { continue }
      throw CommitRule.justified.broken(
        "a coordinator aborted a transaction without cause",
        detail: """
          \(node) aborted \(transaction) after \(now - since), within its patience of \(patience), \
          although no participant had refused or wounded it
          """)
    }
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

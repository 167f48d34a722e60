import Determinism
import ProtocolKit

/// What the queue must hold, by the transactions that have committed there.
struct QueueGhost: Sendable {
  /// What the transactions under way put and take.
  private var changes = SortedMap<TransactionID, [Amount]>()
  /// The amounts on their way to every account, oldest first.
  private var waiting = SortedMap<UInt64, [Int64]>()

  mutating func begin(_ work: Work, in transaction: TransactionID) {
    changes[transaction] = work.additions
  }

  /// Carries out a transaction; one that a participant ends again, after a loss of power, has had its effect.
  mutating func end(
    _ transaction: TransactionID, by decision: Decision
  ) throws(InvariantViolation) {
    let ended = changes[transaction] ?? []
    changes[transaction] = nil
    guard decision == .commit else { return }
    for change in ended {
      if change.amount > 0 {
        waiting[change.account, default: []].append(change.amount)
        continue
      }
      guard waiting[change.account]?.first == -change.amount else {
        throw CommitRule.inTurn.broken(
          "a message was taken that was not the next",
          detail: """
            \(transaction) consumed the message that credits \(-change.amount) to \
            k\(change.account), which was not the oldest committed one
            """)
      }
      waiting[change.account]?.removeFirst()
    }
  }
}

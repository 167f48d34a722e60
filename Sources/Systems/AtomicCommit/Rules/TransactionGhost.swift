import Determinism
import ProtocolKit
import Workloads

/// Where something was written down.
struct Writing: Sendable {
  let node: NodeID
  let position: JournalPosition

  /// Whether it is lost when a node's journal ends there after a crash.
  func isLost(at node: NodeID, behind end: JournalPosition) -> Bool {
    self.node == node && position > end
  }
}

/// What the observer remembers of one transaction, and where it was written down.
struct TransactionGhost: Sendable {
  /// Who was asked to change something.
  var changers: [NodeID] = []
  /// Who promised to commit.
  var prepared = SortedMap<NodeID, JournalPosition>()
  /// Who was told that everybody voted yes.
  var ready = SortedMap<NodeID, JournalPosition>()
  /// The record that commits it.
  var committed: Writing?
  /// The record that lists its participants.
  var collected: Writing?
  /// Whether its coordinator has aborted it, which needs no record and survives every crash.
  var isAborted: Bool = false
  /// Whether its only participant was asked to decide.
  var isLone: Bool = false
  /// Whether a group aborted it, forgot that, and then found its operation done by another transaction.
  var isAbortSuperseded: Bool = false
  /// Whether its coordinator has heard that everybody has carried it out.
  var isSettled = false
  /// What participants carried out.
  var ended = SortedMap<NodeID, End>()

  /// Whether everybody who promised has been told.
  var isOver: Bool { prepared.keys.allSatisfy { ended[$0] != nil } }

  /// Someone who was asked to change something, and has not promised to.
  var silent: NodeID? { changers.first { !prepared.contains(key: $0) } }

  /// A participant that has carried out a decision.
  func participant(having decision: Decision) -> NodeID? {
    ended.values.firstIndex { $0.decision == decision }.map { ended.keys[$0] }
  }

  mutating func ask(_ node: NodeID) { if !changers.contains(node) { changers.append(node) } }

  struct End: Sendable {
    let decision: Decision
    let position: JournalPosition
  }

  /// Forgets what a node wrote behind the end that its journal has after a crash.
  mutating func forget(at node: NodeID, behind end: JournalPosition) {
    if let position = prepared[node], position > end { prepared[node] = nil }
    if let position = ready[node], position > end { ready[node] = nil }
    if let last = ended[node], last.position > end { ended[node] = nil }
    if committed?.isLost(at: node, behind: end) ?? false { committed = nil }
    if collected?.isLost(at: node, behind: end) ?? false { collected = nil }
  }
}

/// One change that a user asked for, in all its attempts.
struct UserOperation: Hashable, Comparable, Sendable {
  let user: UserID
  let sequence: UInt64

  init(_ answer: Answer) { (user, sequence) = (answer.user, answer.sequence) }

  static func < (left: UserOperation, right: UserOperation) -> Bool {
    (left.user, left.sequence) < (right.user, right.sequence)
  }
}

/// What became of one change, and where that was written down.
struct OperationGhost: Sendable {
  /// The transaction that made it.
  var committed: (transaction: TransactionID, at: Writing)?
  /// What its user is told.
  var told: (isDone: Bool, at: Writing)?
  /// Whether a reply was sent that it failed.
  var hasFailed: Bool = false

  /// Forgets what a node wrote behind the end that its journal has after a crash.
  mutating func forget(at node: NodeID, behind end: JournalPosition) {
    if committed?.at.isLost(at: node, behind: end) ?? false { committed = nil }
    if told?.at.isLost(at: node, behind: end) ?? false { told = nil }
  }
}

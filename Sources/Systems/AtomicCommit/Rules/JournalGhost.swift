import Determinism
import ProtocolKit

/// What happens to the durable state of a node.
enum JournalEvent<State: DurableState>: Sendable {
  /// It appended a record to its own journal; the copies in a rewrite do not count.
  case wrote(State.Record, at: JournalPosition)
  /// It starts with this state from its own journal.
  case recovered(State)
  /// It leads its group with a state that was made from the group's.
  case tookOver(State, from: State)
}

/// The state that the records of each node add up to, without encoding or rewriting them.
struct JournalGhost<State: DurableState>: Sendable {
  private struct Journal: Sendable {
    var durable: State
    var unsynced: [(record: State.Record, position: JournalPosition)] = []
  }

  private var journals: SortedMap<NodeID, Journal> = SortedMap()

  mutating func observe(
    _ event: JournalEvent<State>, at node: NodeID, counts: inout RuleCounts<CommitRule>
  ) throws(InvariantViolation) {
    switch event {
    case .wrote(let record, let position): journals[node]?.unsynced.append((record, position))
    case .tookOver(let state, let kept): try Self.compare(state, with: kept, at: node, &counts)
    case .recovered(let state):
      guard let journal = journals[node] else {
        journals[node] = Journal(durable: state)
        return
      }
      var written = journal.durable
      for entry in journal.unsynced { written.apply(entry.record) }
      try Self.compare(state, with: written, at: node, &counts)
    }
  }

  mutating func sync(_ node: NodeID, through position: JournalPosition) {
    while let first = journals[node]?.unsynced.first, first.position <= position {
      journals[node]?.durable.apply(first.record)
      journals[node]?.unsynced.removeFirst()
    }
  }

  mutating func forget(at node: NodeID, behind end: JournalPosition) {
    journals[node]?.unsynced.removeAll { $0.position > end }
  }

  mutating func wipe(_ node: NodeID) { journals[node] = nil }

  private static func compare(
    _ state: State, with written: State, at node: NodeID, _ counts: inout RuleCounts<CommitRule>
  ) throws(InvariantViolation) {
    counts[.recovered] += 1
    guard let part = state.difference(from: written) else { return }
    throw CommitRule.recovered.broken(
      "a node recovered something other than it had written",
      detail: "\(node) recovered other \(part) than its log records had made")
  }
}

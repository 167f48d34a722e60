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
    /// What the durable records add up to, but for those in `synced`; nil before the node's first start.
    var base: State?
    /// Applied only when the node recovers, which most never do.
    var synced: [State.Record] = []
    var unsynced: DurableGhost<State.Record> = DurableGhost()

    /// What all records add up to.
    mutating func replay() -> State? {
      for record in synced { base?.apply(record) }
      synced.removeAll()
      return unsynced.pending.reduce(into: base) { $0?.apply($1.entry) }
    }
  }

  /// By the index of the node.
  private var journals: ContiguousArray<Journal>

  init(nodeCount: Int) { journals = ContiguousArray(repeating: Journal(), count: nodeCount) }

  mutating func observe(
    _ event: JournalEvent<State>, at node: NodeID, counts: inout RuleCounts<CommitRule>
  ) throws(InvariantViolation) {
    let place: Int = node.denseIndex
    switch event {
    case .wrote(let record, let position): journals[place].unsynced.write(record, at: position)
    case .tookOver(let state, let kept): try Self.compare(state, with: kept, at: node, &counts)
    case .recovered(let state):
      guard let written = journals[place].replay() else { return journals[place].base = state }
      try Self.compare(state, with: written, at: node, &counts)
    }
  }

  mutating func sync(_ node: NodeID, through position: JournalPosition) {
    while let record = journals[node.denseIndex].unsynced.takeDurable(through: position) {
      journals[node.denseIndex].synced.append(record)
    }
  }

  mutating func forget(at node: NodeID, behind end: JournalPosition) {
    journals[node.denseIndex].unsynced.crash(journalEnd: end)
  }

  mutating func wipe(_ node: NodeID) { journals[node.denseIndex] = Journal() }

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

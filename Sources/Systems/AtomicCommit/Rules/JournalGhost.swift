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
  /// Records are applied only when a node recovers, because rules look after every event.
  private struct Journal: Sendable {
    /// What the records before `records` add up to.
    var base: State
    var records: [(record: State.Record, position: JournalPosition)] = []
    /// How many of `records` are durable.
    var synced: Int = 0

    mutating func sync(through position: JournalPosition) {
      while synced < records.count, records[synced].position <= position { synced += 1 }
    }

    mutating func forget(behind end: JournalPosition) {
      records[synced...].removeAll { $0.position > end }
    }

    /// What all records add up to.
    mutating func replay() -> State {
      for entry in records[..<synced] { base.apply(entry.record) }
      records.removeFirst(synced)
      synced = 0
      return records.reduce(into: base) { $0.apply($1.record) }
    }
  }

  private var storage: ContiguousArray<Journal?> = []

  /// The journal of a node, changed in place: a map's accessors would copy its records.
  private subscript(node: NodeID) -> Journal? {
    get { storage.indices.contains(node.denseIndex) ? storage[node.denseIndex] : nil }
    _modify {
      while storage.count <= node.denseIndex { storage.append(nil) }
      yield &storage[node.denseIndex]
    }
  }

  mutating func observe(
    _ event: JournalEvent<State>, at node: NodeID, counts: inout RuleCounts<CommitRule>
  ) throws(InvariantViolation) {
    switch event {
    case .wrote(let record, let position): self[node]?.records.append((record, position))
    case .tookOver(let state, let kept): try Self.compare(state, with: kept, at: node, &counts)
    case .recovered(let state):
      guard let written = self[node]?.replay() else {
        self[node] = Journal(base: state)
        return
      }
      try Self.compare(state, with: written, at: node, &counts)
    }
  }

  mutating func sync(_ node: NodeID, through position: JournalPosition) {
    self[node]?.sync(through: position)
  }

  mutating func forget(at node: NodeID, behind end: JournalPosition) {
    self[node]?.forget(behind: end)
  }

  mutating func wipe(_ node: NodeID) { self[node] = nil }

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

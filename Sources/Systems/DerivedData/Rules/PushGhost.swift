import Determinism
import ProtocolKit

/// What the stores that the application writes to have promised, against their disks and the database's decisions.
struct PushGhost: Sendable {
  /// The yes votes and acknowledgements of the current event.
  private var replies: [(write: UInt64, client: NodeID, isVote: Bool)] = []
  var journals: SortedMap<NodeID, JournalGhost<PushedState>> = SortedMap()
  /// The writes whose decision row says that they commit.
  private var committed: SortedMap<UInt64, Bool> = SortedMap()
  /// The stores that have ever had a prepared write.
  private var participants: [NodeID] = []

  mutating func observeSend(of message: StoreMessage, to client: NodeID) {
    if case .vote(let write, true) = message { replies.append((write, client, true)) }
    if case .applied(let write) = message { replies.append((write, client, false)) }
  }

  mutating func observe(
    _ checkpoint: Checkpoint<PushedState>, state: PushedState,
    showing rows: ContiguousArray<RowVersion>,
    at store: NodeID, synced: JournalPosition, _ promises: inout Promises
  ) throws(InvariantViolation) {
    var journal = journals[store] ?? JournalGhost(initially: PushedState())
    let replaced = try journal.observe(
      checkpoint, state: state, at: store, synced: synced, &promises)
    journals[store] = journal
    if let replaced { try judge(from: replaced, to: journal.written, at: store, &promises) }
    let disk = journal.durable
    while let (write, client, isVote) = replies.popLast() {
      let isKnown = disk.latest[UInt64(client.denseIndex)] ?? 0 >= write
      try promises.check(
        .durable, that: isKnown && (isVote || disk.prepared[write] == nil),
        otherwise: "a store replies before the write is on its disk",
        detail:
          "\(store) \(isVote ? "votes for" : "acknowledges") write \(write) of \(client) before a sync"
      )
    }
    guard !journal.isSynced,
      let row = rows.first(where: { $0.version > disk.rows[$0.key]?.version ?? 0 })
    else { return }
    try promises.check(
      .durable, that: false, otherwise: "a store shows a write that is not on its disk",
      detail: "\(store) shows \(row.words) before a sync")
  }

  /// Judges what one checkpoint changes about the prepared writes.
  private mutating func judge(
    from old: PushedState, to new: PushedState, at store: NodeID, _ promises: inout Promises
  ) throws(InvariantViolation) {
    for (write, row) in old.prepared where new.prepared[write] == nil {
      let isApplied = new.rows[row.key] != old.rows[row.key]
      try promises.check(
        .atomic, that: isApplied == (committed[write] != nil),
        otherwise: "a store ends a prepared write against the database's decision",
        detail:
          "\(store) \(isApplied ? "applies the uncommitted" : "aborts the committed") \(row.words)")
    }
    for (write, row) in new.prepared where old.prepared[write] == nil {
      if !participants.contains(store) { participants.append(store) }
      try promises.check(
        .atomic, that: new.prepared.values.count { $0.key == row.key } == 1,
        otherwise: "a store prepares a write to a locked key",
        detail: "\(store) prepares \(row.words) beside another write to that key")
    }
  }

  /// Judges a committed change of a decision row; a row without values is deleted.
  mutating func judge(
    decision values: [Int64], of write: UInt64, _ promises: inout Promises
  ) throws(InvariantViolation) {
    guard values != [0] else { return }
    let commits = !values.isEmpty
    committed[write] = commits ? true : nil
    for (store, journal) in journals {
      let state = commits ? journal.written : journal.durable
      try promises.check(
        .atomic, that: (state.prepared[write] != nil) == commits,
        otherwise: commits
          ? "a write commits that a store does not have prepared"
          : "a decision is deleted before every store has applied it",
        detail: commits
          ? "the database commits write \(write), which \(store) does not have prepared"
          : "the database deletes the decision of write \(write), which \(store) still has prepared"
      )
    }
  }

  func judgeEnd(_ promises: inout Promises) throws(InvariantViolation) {
    for store in participants {
      let rows = journals[existing: store].written.prepared.values
      try promises.check(
        .resolved, that: rows.isEmpty,
        otherwise: "a store holds a prepared write long after the heal",
        detail: "\(store) still has \(rows[0].words) prepared")
    }
  }
}

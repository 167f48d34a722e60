import Determinism
import ProtocolKit
import Replication

/// A publisher forgets a change in stages: the brokers have it, then the offset or the outbox passes it, then the slot.
struct PublisherGhost: Sendable {
  var journal: JournalGhost<ConnectorProgress> = JournalGhost(initially: ConnectorProgress())
  /// How far the slot may go: to a durable offset, or without one to the end of the log.
  private var limit: UInt64 = 0
  /// The furthest position that the slot has had, and the durable offset at the heal.
  private var slot: UInt64 = 0
  private var due: UInt64 = 0
  /// The rows of a polled outbox that the topic lacks.
  private var unpublished: SortedMap<UInt64, RowVersion> = SortedMap()

  /// Judges a connector after an event, when the database has committed up to `head`.
  mutating func observe(
    _ checkpoint: Checkpoint<ConnectorProgress>, state: ConnectorProgress, at node: NodeID,
    synced: JournalPosition, head: UInt64, _ promises: inout Promises
  ) throws(InvariantViolation) -> ConnectorProgress? {
    let replaced = try journal.observe(
      checkpoint, state: state, at: node, synced: synced, &promises)
    limit = max(limit, journal.durable.offset?.position ?? head)
    return replaced == nil ? nil : journal.written
  }

  mutating func judge(slot position: UInt64, _ promises: inout Promises) throws(InvariantViolation)
  {
    slot = max(slot, position)
    let limit = limit
    try promises.check(
      .slotFollows, that: position <= limit,
      otherwise: "the slot passes the offset on the connector's disk",
      detail: "the slot is set to LSN \(position), ahead of LSN \(limit)\(about: Subject.slot)")
  }

  /// Judges a committed change of a polled outbox; a row without values is deleted.
  mutating func judge(
    outbox key: UInt64, values: [Int64], _ promises: inout Promises
  ) throws(InvariantViolation) {
    guard values.isEmpty else { return unpublished[key] = RowVersion(outbox: values) }
    let row = unpublished[key]
    try promises.check(
      .forgetsPublished, that: row == nil,
      otherwise: "an outbox row is deleted before it is published",
      detail:
        "outbox row \(Subject.outboxRow(key)) is deleted, and the topic lacks \(row?.words ?? "")")
  }

  mutating func observe(published row: RowVersion) {
    guard let place = unpublished.values.firstIndex(of: row) else { return }
    unpublished[unpublished.keys[place]] = nil
  }

  mutating func observeHeal() { due = journal.durable.offset?.position ?? 0 }

  /// A confirmation is itself a record, so the slot may stay one behind.
  func judgeEnd(_ promises: inout Promises) throws(InvariantViolation) {
    guard due > 0 else { return }
    try promises.check(
      .slotFollows, that: slot + 1 >= due, otherwise: "the slot holds log that nobody needs",
      detail: """
        the slot never passed LSN \(slot), and the connector's offset was at LSN \(due) at the \
        heal\(about: Subject.slot)
        """)
  }
}

import Determinism
import ProtocolKit
import StorageEngines

/// The primary's recent commits, for asynchronous streaming replication.
struct WalSender: Sendable {
  private var unflushed: [(record: CommitRecord, ticket: UInt64)] = []
  /// The last durable commits, without gaps.
  private(set) var retained: [CommitRecord] = []
  /// The last durable commit; later ones are not sent, since a power loss may undo them.
  private(set) var flushed: UInt64

  init(after csn: UInt64 = 0) { flushed = csn }

  mutating func add(_ record: CommitRecord, ticket: UInt64) { unflushed.append((record, ticket)) }

  /// Returns the commits that have just become durable.
  mutating func flush(through ticket: UInt64, retaining count: Int) -> [CommitRecord] {
    let records = unflushed.prefix { $0.ticket <= ticket }.map(\.record)
    unflushed.removeFirst(records.count)
    flushed = records.last?.csn ?? flushed
    retained += records
    retained.removeFirst(max(0, retained.count - count))
    return records
  }
}

/// A replica applies commits in log order, so each of its snapshots is a prefix of the log.
extension Server {
  mutating func sendWal(
    after csn: UInt64, to replica: NodeID, _ effects: inout Effects<Message>
  ) throws(StorageFailure) {
    guard csn < sender.flushed else { return }
    if sender.flushed - csn <= sender.retained.count {
      return effects.send(.wal(sender.retained.suffix(Int(sender.flushed - csn))), to: replica)
    }
    try load(Row.table, &effects)
    let rows = versions.rows(in: Row.table, at: Snapshot(csn: sender.flushed))
    effects.send(.baseBackup(CommitRecord(csn: sender.flushed, writes: rows)), to: replica)
  }

  mutating func replay(
    _ records: [CommitRecord], _ effects: inout Effects<Message>
  ) throws(StorageFailure) {
    for record in records where record.csn == lastCommit + 1 {
      effects.note("replays commit \(record.csn): \(record.writes.sentence)")
      _ = try log(record, by: nil, &effects)
      visible = Snapshot(csn: lastCommit)
    }
    if records.last?.csn ?? 0 > lastCommit {
      effects.send(.fetch(after: lastCommit), to: configuration.primary)
    }
  }

  /// Applies the difference to a base backup as one commit, so that open snapshots stay intact.
  mutating func restore(
    _ table: CommitRecord, _ effects: inout Effects<Message>
  ) throws(StorageFailure) {
    guard table.csn > lastCommit else { return }
    try load(Row.table, &effects)
    var changes = SortedMap<UInt64, Row>()
    for row in table.writes { changes[row.key] = row }
    for own in versions.rows(in: Row.table, at: visible) {
      let new = changes[own.key] ?? Row(key: own.key, value: nil)
      changes[own.key] = new == own ? nil : new
    }
    _ = try log(CommitRecord(csn: table.csn, writes: Array(changes.values)), by: nil, &effects)
    visible = Snapshot(csn: lastCommit)
    effects.mark("base-backup-restored")
    effects.note("restores a base backup at commit \(table.csn)")
  }
}

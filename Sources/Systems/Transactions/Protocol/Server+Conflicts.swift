import Determinism
import ProtocolKit

/// What reads leave behind for optimistic validation and for serializable snapshot isolation.
extension Server {
  mutating func trackRead(
    _ request: StatementRequest, finding rows: [Row], at snapshot: Snapshot,
    _ effects: inout Effects<Message>
  ) {
    guard concurrency == .optimistic || concurrency == .ssi else { return }
    let (id, range) = (request.transaction, request.statement.range)
    let ranges = predicate(of: request.statement, finding: rows)
    guard concurrency == .ssi else { return transactions[existing: id].reads += ranges }
    let isAbsentKey = rows.isEmpty && range == range.lowerBound.alone
    if !(isAbsentKey && defects.contains(.noLockOnAbsentKey)) {
      for range in ranges { conflicts.lock(range, for: id) }
    }
    var writers = hiddenWriters(in: range, from: snapshot, besides: id)
    if isAbsentKey, writers.count > 1, defects.contains(.missesInserter) { writers.removeFirst() }
    for (key, writer) in writers { addAntidependency(from: id, to: writer, on: key, &effects) }
  }

  /// Who wrote versions within a range that a snapshot does not see: committed ones first.
  @inline(__always)
  private func hiddenWriters(
    in range: Range<UInt64>, from snapshot: Snapshot, besides reader: TransactionID
  ) -> [(key: UInt64, writer: TransactionID)] {
    var writers: [(key: UInt64, writer: TransactionID)] = []
    for (key, version) in versions.versions(in: range, hiddenFrom: snapshot) {
      if let writer = version.writer { writers.append((key, writer)) }
    }
    for place in transactions.keys.indices where !transactions.values[place].isCommitting {
      for key in transactions.values[place].writes.keys
      where range.contains(key) && transactions.keys[place] != reader {
        writers.append((key, transactions.keys[place]))
      }
    }
    return writers
  }

  mutating func addAntidependency(
    from reader: TransactionID, to writer: TransactionID, on key: UInt64,
    _ effects: inout Effects<Message>
  ) {
    effects.note(
      "records an rw-antidependency from \(reader) to \(writer) on \(key.alone.sentence)")
    if let structure = conflicts.addEdge(from: reader, to: writer) { doom(structure, &effects) }
  }

  /// The victim fails at its next statement, or at the end of the present one.
  mutating func doom(
    _ structure: ConflictTracker.DangerousStructure, _ effects: inout Effects<Message>
  ) {
    effects.note(
      "finds a dangerous structure from \(structure.reader) through the pivot \(structure.pivot)")
    guard !defects.contains(.ignoresDangerousStructures) else { return }
    effects.note("dooms \(structure.victim)")
    conflicts.doom(structure.victim)
  }
}

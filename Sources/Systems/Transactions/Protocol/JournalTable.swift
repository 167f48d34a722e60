import Determinism
import ProtocolKit

/// A table in memory, with the node's journal as its write-ahead log.
struct JournalTable: Sendable {
  /// The writes of a commit, or all rows for a checkpoint.
  private struct Batch: BinaryCodable, Visitable {
    let rows: [Row]

    init(_ rows: [Row]) { self.rows = rows }
    init(from reader: inout ByteReader) throws(DecodingFailure) { rows = try reader.readList() }
    func visitFields(_ visitor: inout some FieldVisitor) { visitor.visit(rows) }
  }

  /// A checkpoint waits for this many records more than there are rows, which amortises it.
  private static let slack: Int = 64

  private(set) var synced: JournalPosition = .start
  private var values: SortedMap<UInt64, RowValue> = SortedMap()
  private var recordsSinceCheckpoint: Int
  private var compaction: JournalCompaction = JournalCompaction()

  init(_ recovery: Recovery) throws(RecoveryFailure) {
    recordsSinceCheckpoint = recovery.records.count
    try recovery.replay(Batch.self) { batch, _ in
      for row in batch.rows { values[row.key] = row.value }
      return nil
    }
  }

  func rows(in range: Range<UInt64>) -> [Row] {
    values.positions(in: range).map { Row(key: values.keys[$0], value: values.values[$0]) }
  }

  mutating func write<Message>(_ rows: [Row], _ effects: inout Effects<Message>) -> JournalPosition
  {
    for row in rows { values[row.key] = row.value }
    let position = effects.append(Batch(rows))
    recordsSinceCheckpoint += 1
    if recordsSinceCheckpoint > values.count + Self.slack, !compaction.isUnderWay {
      effects.append(Batch(self.rows(in: 0..<UInt64.max)))
      compaction.supersede(through: position, &effects)
      recordsSinceCheckpoint = 0
    }
    effects.syncJournal()
    return position
  }

  mutating func journalSynced<Message>(
    _ position: JournalPosition, _ effects: inout Effects<Message>
  ) {
    synced = position
    compaction.synced(position, &effects)
  }
}

import Determinism
import ProtocolKit
import StorageEngines

/// The newest version of every row: in a storage engine, or in memory behind the journal.
struct Storage: Sendable {
  typealias Message = TransactionMessage

  private var table: JournalTable
  private(set) var engine: StorageEngine?

  init(_ options: StoreOptions, recovery: Recovery) throws(RecoveryFailure) {
    table = try JournalTable(recovery)
    engine = options.storage.map(StorageEngine.init)
  }

  /// The last ticket whose write survives a power loss.
  var durable: UInt64 { engine?.durable ?? table.synced.count }

  /// The journal record of a write; an engine has none.
  func position(of ticket: UInt64) -> JournalPosition? {
    engine == nil ? JournalPosition(ticket) : nil
  }

  mutating func open(_ effects: inout Effects<Message>) throws(StorageFailure) {
    try engine?.open(&effects)
  }

  mutating func rows(
    in range: Range<UInt64>, _ effects: inout Effects<Message>
  ) throws(StorageFailure) -> [Row] {
    guard engine != nil else { return table.rows(in: range) }
    if range == range.lowerBound.alone {
      let bytes = try engine?.get(range.lowerBound, &effects)
      return bytes.map { [Self.row(range.lowerBound, $0)] } ?? []
    }
    return try engine?.scan(ClosedRange(range), &effects).map { Self.row($0.key, $0.value) } ?? []
  }

  /// Writes rows atomically, and returns a ticket that is higher than all before.
  mutating func write(
    _ rows: [Row], _ effects: inout Effects<Message>
  ) throws(StorageFailure) -> UInt64 {
    try engine?.write(rows.map(Self.mutation), &effects) ?? table.write(rows, &effects).count
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    table.journalSynced(position, &effects)
  }

  mutating func fileSynced(_ sync: FileSync, _ effects: inout Effects<Message>) {
    engine?.fileSynced(sync, &effects)
  }

  private static func mutation(_ row: Row) -> StorageMutation {
    guard let value = row.value else { return .delete(row.key) }
    var writer = ByteWriter()
    value.encode(into: &writer)
    return .put(row.key, writer.bytes)
  }

  private static func row(_ key: UInt64, _ bytes: [UInt8]) -> Row {
    var reader = ByteReader(bytes)
    guard let value = try? RowValue(from: &reader) else {
      preconditionFailure("an engine returns only what was written")
    }
    return Row(key: key, value: value)
  }
}

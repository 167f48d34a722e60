import ProtocolKit

/// The server's own rows, which it writes atomically with each commit.
enum CatalogRow {
  case lastCommit(UInt64)
  /// A client's last committed transaction, by which a commit is answered again after a restart.
  case session(TransactionID, csn: UInt64)

  static let keys: Range<UInt64> = Row.table.upperBound..<Row.table.upperBound + 1 << 17

  init(_ row: Row) {
    let (place, numbers) = (row.key - Self.keys.lowerBound, row.value?.elements ?? [])
    precondition(numbers.count == (place == 0 ? 1 : 2), "only the server writes catalog rows")
    guard place > 0 else {
      self = .lastCommit(UInt64(numbers[0]))
      return
    }
    let transaction = TransactionID(client: NodeID(Int(place) - 1), number: UInt64(numbers[0]))
    self = .session(transaction, csn: UInt64(numbers[1]))
  }

  var row: Row {
    switch self {
    case .lastCommit(let csn): Row(key: Self.keys.lowerBound, value: .list([Int64(csn)]))
    case .session(let transaction, let csn):
      Row(
        key: Self.keys.lowerBound + 1 + UInt64(transaction.client.index),
        value: .list([Int64(transaction.number), Int64(csn)]))
    }
  }
}

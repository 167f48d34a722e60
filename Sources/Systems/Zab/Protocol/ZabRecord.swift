import Determinism

/// What a server writes to its write-ahead log.
enum ZabRecord: BinaryCodable, Visitable {
  /// The promise to follow no leader of an earlier epoch.
  case acceptedEpoch(ZabEpoch)
  /// The epoch whose leader's history the records before this one hold.
  case currentEpoch(ZabEpoch)
  case transaction(ZabTransaction)
  /// Drops the transactions after a zxid.
  case truncation(Zxid)
  /// Replaces all earlier records; it is one record because a power loss may keep only the first of several.
  indirect case snapshot(ZabSnapshot, rest: [ZabTransaction], accepted: ZabEpoch, current: ZabEpoch)

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .acceptedEpoch(let epoch): visitor.visit(case: 1, epoch)
    case .currentEpoch(let epoch): visitor.visit(case: 2, epoch)
    case .transaction(let transaction): visitor.visit(case: 3, transaction)
    case .truncation(let zxid): visitor.visit(case: 4, zxid)
    case .snapshot(let snapshot, let rest, let accepted, let current):
      visitor.visit(case: 5, snapshot, rest)
      visitor.visit(accepted, current)
    }
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .acceptedEpoch(try ZabEpoch(from: &reader))
    case 2: self = .currentEpoch(try ZabEpoch(from: &reader))
    case 3: self = .transaction(try ZabTransaction(from: &reader))
    case 4: self = .truncation(try Zxid(from: &reader))
    case 5:
      self = .snapshot(
        try ZabSnapshot(from: &reader), rest: try reader.readList(),
        accepted: try ZabEpoch(from: &reader), current: try ZabEpoch(from: &reader))
    default: throw reader.failure("a Zab log record")
    }
  }
}

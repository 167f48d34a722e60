import Determinism
import ProtocolKit
import Workloads

/// What a host's `DatabaseSession` and the servers send each other, beside replies.
enum SessionMessage: Sendable {
  /// A transaction; all its attempts share the sequence number.
  case commit(RequestID, UserID, sequence: UInt64, DatabaseTransaction)
  /// A request for the first rows of a key range.
  case select(RequestID, Range<UInt64>, limit: Int)
  /// The rows as of a committed position.
  case rows(RequestID, [DatabaseRow], at: ChangeStream.Offset)
}

extension SessionMessage: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .commit(let id, let user, let sequence, let transaction):
      visitor.visit(case: 1, id, user, sequence)
      visitor.visit(transaction)
    case .select(let id, let keys, let limit):
      visitor.visit(case: 2, id, keys.lowerBound, keys.upperBound)
      visitor.visit(limit)
    case .rows(let id, let rows, let offset):
      visitor.visit(case: 3, id, rows)
      visitor.visit(offset)
    }
  }

  var description: String {
    switch self {
    case .commit(_, _, _, let transaction): transaction.description
    case .select(_, let keys, _):
      keys.upperBound - keys.lowerBound == 1
        ? "select key \(keys.lowerBound)" : "select keys from \(keys.lowerBound)"
    case .rows(_, let rows, let offset):
      (rows.count == 1 ? "\(rows[0])" : "\(rows.count) rows")
        + " as of LSN \(offset.position)"
    }
  }
}

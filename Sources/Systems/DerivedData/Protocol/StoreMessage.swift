import Determinism
import ProtocolKit

/// What the application and the derived stores send each other.
enum StoreMessage: Sendable {
  /// A read that waits until the store has a write of the reader.
  case query(RequestID, key: UInt64, after: WriteToken)
  /// The row, and what the store derives for its key.
  case answer(RequestID, RowVersion, derived: [Int64])
  /// A cache-aside miss, with the lease for the fill.
  case miss(RequestID, lease: UInt64)
  /// What the database had at the position `version`.
  case fill(RowVersion, lease: UInt64)
  /// Asks for every version of a key from one on; the subscriber repeats it.
  case subscribe(key: UInt64, from: UInt64)
  case notify(RowVersion)
  /// A dual write; the write's number orders those of one client.
  case put(write: UInt64, RowVersion)
  case prepare(write: UInt64, RowVersion)
  case decide(write: UInt64, commits: Bool)
  case vote(write: UInt64, isYes: Bool)
  /// A put or a commit is applied and on disk.
  case applied(write: UInt64)
}

/// What a reader knows of its own last write to a key.
struct WriteToken: Hashable, Sendable {
  /// Its position in the replication log.
  var position: UInt64 = 0
  /// The version that its change event has.
  var version: UInt64 = 0
}

extension StoreMessage: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    let (code, numbers, row) = fields
    visitor.visit(case: code, numbers.0, numbers.1)
    visitor.visit(row)
    if case .query(_, _, let token) = self { visitor.visit([token.position, token.version]) }
    if case .answer(_, _, let derived) = self { visitor.visit(derived) }
  }

  private var fields: (code: UInt8, numbers: (UInt64, UInt64), row: RowVersion?) {
    switch self {
    case .query(let id, let key, _): (1, (id.number, key), nil)
    case .answer(let id, let row, _): (2, (id.number, 0), row)
    case .miss(let id, let lease): (3, (id.number, lease), nil)
    case .fill(let row, let lease): (4, (lease, 0), row)
    case .subscribe(let key, let version): (5, (key, version), nil)
    case .notify(let row): (6, (0, 0), row)
    case .put(let write, let row): (7, (write, 0), row)
    case .prepare(let write, let row): (8, (write, 0), row)
    case .decide(let write, let commits): (9, (write, commits ? 1 : 0), nil)
    case .vote(let write, let isYes): (10, (write, isYes ? 1 : 0), nil)
    case .applied(let write): (11, (write, 0), nil)
    }
  }
}

extension StoreMessage: CustomStringConvertible {
  var description: String {
    switch self {
    case .query(_, let key, let token):
      "read key \(key)" + (token.version == 0 ? "" : " from version \(token.version) on")
    case .answer(_, let row, let derived): row.words.text + (derived.isEmpty ? "" : ", \(derived)")
    case .miss(_, let lease): "cache miss, lease \(lease)"
    case .fill(let row, let lease): "fill \(row.words), lease \(lease)"
    case .subscribe(let key, let version): "subscribe to key \(key) from version \(version) on"
    case .notify(let row): "notify \(row.words)"
    case .put(_, let row): "put \(row.words)"
    case .prepare(let write, let row): "prepare write \(write): \(row.words)"
    case .decide(let write, let commits): "\(commits ? "commit" : "abort") write \(write)"
    case .vote(let write, let isYes): "vote \(isYes ? "yes" : "no") on write \(write)"
    case .applied(let write): "write \(write) is applied"
    }
  }
}

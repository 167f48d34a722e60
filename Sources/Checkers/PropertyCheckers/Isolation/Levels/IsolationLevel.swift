/// An isolation level under Elle's name; no level is listed before one that it implies.
package enum IsolationLevel: String, CaseIterable, Sendable {
  case readUncommitted = "read-uncommitted"
  case strongSessionReadUncommitted = "strong-session-read-uncommitted"
  case strongReadUncommitted = "strong-read-uncommitted"
  case readCommitted = "read-committed"
  case strongSessionReadCommitted = "strong-session-read-committed"
  case strongReadCommitted = "strong-read-committed"
  case monotonicAtomicView = "monotonic-atomic-view"
  case monotonicView = "monotonic-view"
  case monotonicSnapshotRead = "monotonic-snapshot-read"
  case cursorStability = "cursor-stability"
  case readAtomic = "read-atomic"
  case updateAtomic = "update-atomic"
  case causal
  case consistentView = "consistent-view"
  case forwardConsistentView = "forward-consistent-view"
  case parallelSnapshotIsolation = "parallel-snapshot-isolation"
  case prefix
  case snapshotIsolation = "snapshot-isolation"
  case repeatableRead = "repeatable-read"
  case updateSerializable = "update-serializable"
  case serializable
  case strongSessionSnapshotIsolation = "strong-session-snapshot-isolation"
  case strongSessionSerializable = "strong-session-serializable"
  case strongSnapshotIsolation = "strong-snapshot-isolation"
  case strictSerializable = "strict-serializable"

  /// The other names that Elle accepts, Adya's among them.
  package static let aliases: [(name: String, level: IsolationLevel)] = [
    ("strong-serializable", .strictSerializable), ("causal-cerone", .causal),
    ("conflict-serializable", .serializable), ("PL-1", .readUncommitted),
    ("PL-2", .readCommitted), ("PL-2L", .monotonicView), ("PL-2+", .consistentView),
    ("PL-CS", .cursorStability), ("PL-MSR", .monotonicSnapshotRead),
    ("PL-FCV", .forwardConsistentView), ("PL-SI", .snapshotIsolation),
    ("PL-2.99", .repeatableRead), ("PL-3U", .updateSerializable), ("PL-3", .serializable),
    ("PL-SS", .strictSerializable), ("strong-session-PL-1", .strongSessionReadUncommitted),
    ("strong-session-PL-2", .strongSessionReadCommitted), ("strong-PL-1", .strongReadUncommitted),
    ("strong-PL-2", .strongReadCommitted),
    // Any version order that fits the reads will do, so serializable already means these.
    ("view-serializable", .serializable), ("1SR", .serializable),
    ("session-serializable", .strongSessionSerializable),
  ]

  /// The level with a name or an alias.
  package init?(named name: String) {
    guard let level = Self(rawValue: name) ?? Self.aliases.first(where: { $0.name == name })?.level
    else { return nil }
    self = level
  }

  /// The order between transactions that the level adds to their data dependencies, in Elle.
  package var order: TransactionOrder {
    switch self {
    case .strongSessionReadUncommitted, .strongSessionReadCommitted,
      .strongSessionSnapshotIsolation, .strongSessionSerializable:
      .process
    case .strongReadUncommitted, .strongReadCommitted, .strongSnapshotIsolation,
      .strictSerializable:
      .realtime
    default: .data
    }
  }

  /// The levels directly below this one in Elle's hierarchy.
  var directlyWeaker: [IsolationLevel] {
    switch self {
    case .readUncommitted: []
    case .strongSessionReadUncommitted, .readCommitted: [.readUncommitted]
    case .strongReadUncommitted: [.strongSessionReadUncommitted]
    case .strongSessionReadCommitted: [.readCommitted, .strongSessionReadUncommitted]
    case .strongReadCommitted: [.strongSessionReadCommitted, .strongReadUncommitted]
    case .monotonicAtomicView, .monotonicView, .monotonicSnapshotRead, .cursorStability:
      [.readCommitted]
    case .readAtomic: [.monotonicAtomicView]
    case .updateAtomic, .causal: [.readAtomic]
    case .consistentView: [.cursorStability, .monotonicView]
    case .forwardConsistentView: [.consistentView]
    case .parallelSnapshotIsolation: [.causal, .updateAtomic]
    case .prefix: [.causal]
    case .snapshotIsolation:
      [.forwardConsistentView, .monotonicSnapshotRead, .parallelSnapshotIsolation, .prefix]
    case .repeatableRead: [.cursorStability, .monotonicAtomicView]
    case .updateSerializable: [.forwardConsistentView]
    case .serializable: [.repeatableRead, .snapshotIsolation, .updateSerializable]
    case .strongSessionSnapshotIsolation: [.snapshotIsolation, .strongSessionReadCommitted]
    case .strongSessionSerializable: [.serializable, .strongSessionSnapshotIsolation]
    case .strongSnapshotIsolation: [.strongSessionSnapshotIsolation, .strongReadCommitted]
    case .strictSerializable: [.strongSessionSerializable, .strongSnapshotIsolation]
    }
  }
}

/// What orders transactions besides the data that they read and write; each includes the one before.
package enum TransactionOrder: Int, CaseIterable, Comparable, Sendable {
  case data, process, realtime

  /// Whether one order is part of another.
  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

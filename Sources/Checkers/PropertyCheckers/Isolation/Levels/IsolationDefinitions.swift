/// Whose definitions the names of the levels stand for.
package enum IsolationDefinitions: Sendable {
  /// Adya's, as Elle has them: process order counts only where the name says so.
  case adya
  /// The axioms of Biswas and Enea, as in dbcop, AWDIT, Plume and PolySI: session order always counts.
  case sessions

  /// How a level is decided.
  struct Procedure {
    var order: TransactionOrder
    /// The mildest class of dependency cycles that is forbidden.
    var cycles: CycleClass?
    /// What a transaction must see, where that does not depend on the version order.
    var visibility: Visibility?
    /// The executions among which a version order is searched for.
    var execution: Execution?
    /// False if the level holds only where a stronger one is shown to hold.
    var isComplete: Bool = true
  }

  private static let chain: [IsolationLevel] = [
    .readUncommitted, .readCommitted, .repeatableRead, .readAtomic, .causal, .prefix,
    .snapshotIsolation, .serializable,
  ]

  /// The levels that each of Elle's levels implies, itself included.
  private static let closures: [IsolationLevel: Set<IsolationLevel>] = IsolationLevel.allCases
    .reduce(into: [:]) { closures, level in
      closures[level] = level.directlyWeaker.reduce([level]) { $0.union(closures[$1] ?? []) }
    }

  /// The levels, none before one that it implies; the last implies all.
  package var levels: [IsolationLevel] { self == .adya ? IsolationLevel.allCases : Self.chain }

  /// Whether every history that satisfies one level satisfies another.
  package func level(_ strong: IsolationLevel, implies weak: IsolationLevel) -> Bool {
    guard self == .sessions else { return Self.closures[strong]?.contains(weak) == true }
    return Self.chain.drop { $0 != weak }.contains(strong)
  }

  /// Whether the level has a decision procedure of its own.
  package func decides(_ level: IsolationLevel) -> Bool { procedure(for: level).isComplete }

  func procedure(for level: IsolationLevel) -> Procedure {
    self == .adya ? Self.adyaProcedure(for: level) : Self.sessionProcedure(for: level)
  }

  private static func adyaProcedure(for level: IsolationLevel) -> Procedure {
    let order = level.order
    return switch level {
    case .readUncommitted, .strongSessionReadUncommitted, .strongReadUncommitted:
      Procedure(order: order, cycles: .g0)
    case .readCommitted, .strongSessionReadCommitted, .strongReadCommitted:
      Procedure(order: order, cycles: .g1c)
    case .monotonicAtomicView: Procedure(order: order, cycles: .g1c, visibility: .monotonic)
    case .readAtomic: Procedure(order: order, cycles: .g1c, visibility: .atomic)
    case .prefix: Procedure(order: order, cycles: .g1c, execution: .prefix)
    case .snapshotIsolation, .strongSessionSnapshotIsolation, .strongSnapshotIsolation:
      Procedure(order: order, cycles: .nonadjacent, execution: .snapshot)
    case .repeatableRead, .serializable, .strongSessionSerializable, .strictSerializable:
      Procedure(order: order, cycles: .g2, execution: .serial)
    case .consistentView, .forwardConsistentView, .updateSerializable:
      Procedure(order: order, cycles: .single, isComplete: false)
    case .monotonicView, .monotonicSnapshotRead, .cursorStability, .updateAtomic, .causal,
      .parallelSnapshotIsolation:
      Procedure(order: order, cycles: .g1c, isComplete: false)
    }
  }

  private static func sessionProcedure(for level: IsolationLevel) -> Procedure {
    switch level {
    case .readUncommitted: Procedure(order: .process)
    case .readCommitted, .repeatableRead: Procedure(order: .process, visibility: .monotonic)
    case .readAtomic: Procedure(order: .process, visibility: .atomic)
    case .causal: Procedure(order: .process, visibility: .causal)
    case .prefix: Procedure(order: .process, visibility: .causal, execution: .prefix)
    case .snapshotIsolation:
      Procedure(order: .process, cycles: .nonadjacent, visibility: .causal, execution: .snapshot)
    case .serializable:
      Procedure(order: .process, cycles: .g2, visibility: .causal, execution: .serial)
    default: preconditionFailure("\(level) is no level of Biswas and Enea")
    }
  }

  /// The weakest levels that forbid a class of cycles.
  func weakestLevels(forbidding kind: CycleClass, order: TransactionOrder) -> [IsolationLevel] {
    guard self == .adya else {
      return [kind <= .g1c ? .readCommitted : kind == .g2 ? .serializable : .snapshotIsolation]
    }
    return switch (kind, order) {
    case (.g0, .data): [.readUncommitted]
    case (.g0, .process): [.strongSessionReadUncommitted]
    case (.g0, .realtime): [.strongReadUncommitted]
    case (.g1c, .data): [.readCommitted]
    case (.g1c, .process): [.strongSessionReadCommitted]
    case (.g1c, .realtime): [.strongReadCommitted]
    case (.single, .data): [.consistentView, .repeatableRead]
    case (.nonadjacent, .data): [.snapshotIsolation, .repeatableRead]
    case (.single, .process), (.nonadjacent, .process): [.strongSessionSnapshotIsolation]
    case (.single, .realtime), (.nonadjacent, .realtime): [.strongSnapshotIsolation]
    case (.g2, .data): [.repeatableRead]
    case (.g2, .process): [.strongSessionSerializable]
    case (.g2, .realtime): [.strictSerializable]
    }
  }

  /// The weakest levels that forbid a flaw.
  func weakestLevels(forbidding kind: Flaw.Kind) -> [IsolationLevel] {
    switch kind {
    case .garbageRead, .duplicateElements, .cyclicVersions: [.readUncommitted]
    case .abortedRead, .intermediateRead, .dirtyUpdate, .futureRead, .incompatibleOrder:
      [.readCommitted]
    // In Adya's model too a transaction sees its own writes; Elle asks that only from read atomic on.
    case .missedOwnWrite: [.readCommitted]
    case .nonRepeatableRead: self == .adya ? [.readAtomic] : [.repeatableRead]
    case .lostUpdate: self == .adya ? [.cursorStability, .updateAtomic] : [.snapshotIsolation]
    }
  }

  /// The weakest level that demands a visibility.
  func weakestLevel(demanding visibility: Visibility) -> IsolationLevel {
    switch visibility {
    case .monotonic: self == .adya ? .monotonicAtomicView : .readCommitted
    case .atomic: .readAtomic
    case .causal: .causal
    }
  }
}

/// Whose writes a transaction must see, unless later versions hide them.
enum Visibility: Int, CaseIterable {
  /// Those of every transaction that one of its earlier reads observed.
  case monotonic
  /// Those of every transaction that any of its reads observes, and of its session.
  case atomic
  /// Those of its whole causal past.
  case causal
}

/// How the transactions of an execution may overlap.
enum Execution {
  /// Each reads from a snapshot.
  case prefix
  /// Each reads from a snapshot, and no two that overlap write the same key.
  case snapshot
  /// They do not overlap.
  case serial
}

import Determinism

/// How many copies must take part before a user is answered, where a request says so itself.
///
/// The name is that of Cassandra's documentation; what a level is worth depends on the level of the
/// operations that it meets.
public enum ConsistencyLevel: String, Hashable, Sendable, CaseIterable {
  /// One copy, of the replica that answers first.
  case one
  /// More than half of the copies.
  case quorum
  /// Every copy.
  case all

  var code: UInt8 {
    switch self {
    case .one: 1
    case .quorum: 2
    case .all: 3
    }
  }
}

/// How often users ask for which level, in proportion.
public struct LevelWeights: Hashable, Sendable {
  /// The weights in the order of `ConsistencyLevel.allCases`.
  public var weights: [UInt64]

  /// Creates weights in the order of `ConsistencyLevel.allCases`; without any, no user asks for a level.
  public init(_ weights: [UInt64] = []) {
    self.weights = weights
  }

  /// The weakest level that a user may ask for; nil when no user asks for any.
  public var weakest: ConsistencyLevel? {
    weights.firstIndex { $0 > 0 }.map { ConsistencyLevel.allCases[$0] }
  }

  func level(_ draw: Draw) -> ConsistencyLevel? {
    draw.weighted(weights).map { ConsistencyLevel.allCases[$0] }
  }
}

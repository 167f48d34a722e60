/// What may happen in the world of an exhaustive search, and how often on one path.
///
/// Deliveries, syncs and restarts need no bound. `Int.max` lifts the bound on losses, duplicates or timeouts.
public struct ModelBounds: Hashable, Sendable {
  /// In which order messages arrive.
  @nonexhaustive public enum Network: String, CaseIterable, Sendable {
    /// In any order.
    case unordered
    /// Those from one node to another in the order of sending.
    case ordered
  }

  /// How many messages the network loses.
  public var losses: Int
  /// How many deliveries leave a copy in the network; with `Int.max` all do, and equal messages merge.
  public var duplicates: Int
  /// How many timers fire; any timer that is set may fire at any moment.
  public var timeouts: Int
  /// How often the process of a server crashes, which leaves its journal as it was written.
  public var crashes: Int
  /// How often a server loses power, which leaves any prefix of its unsynced records.
  public var powerLosses: Int
  /// In which order messages arrive.
  public var network: Network
  /// Whether a message whose delivery would change nothing stays in an unordered network, as in stateright.
  ///
  /// That saves states and hides no violation of an invariant, but it hides states at rest.
  public var keepsIgnoredMessages: Bool

  /// Creates bounds; by default nothing fails.
  public init(
    losses: Int = 0, duplicates: Int = 0, timeouts: Int = 2, crashes: Int = 0, powerLosses: Int = 0,
    network: Network = .unordered, keepsIgnoredMessages: Bool = false
  ) {
    (self.losses, self.duplicates, self.timeouts) = (losses, duplicates, timeouts)
    (self.crashes, self.powerLosses) = (crashes, powerLosses)
    (self.network, self.keepsIgnoredMessages) = (network, keepsIgnoredMessages)
  }

  /// Whether some states at rest are out of reach, because messages stay in the network.
  var hidesRest: Bool { keepsIgnoredMessages && network == .unordered || duplicates == .max }

  func validate() throws(ModelError) {
    let limits: [(name: String, count: Int, mayBeLifted: Bool)] = [
      ("losses", losses, true), ("duplicates", duplicates, network == .unordered),
      ("timeouts", timeouts, true), ("crashes", crashes, false),
      ("power losses", powerLosses, false),
    ]
    for (name, count, mayBeLifted) in limits where !(0...Budget.most).contains(count) {
      guard count == .max else {
        throw ModelError("\(name) must lie between 0 and \(Budget.most), not \(count)")
      }
      guard mayBeLifted else {
        throw ModelError(
          "\(name) need a bound\(name == "duplicates" ? " on an ordered network" : "")")
      }
    }
  }
}

/// Why a model cannot be searched as it is set up.
public struct ModelError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What is wrong.
  public let description: String

  init(_ description: String) { self.description = description }
}

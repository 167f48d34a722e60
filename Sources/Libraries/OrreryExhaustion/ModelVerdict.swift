public import Exploration

/// How far a search has come.
public struct ModelProgress: Hashable, Sendable {
  /// The distinct states so far.
  public internal(set) var states: Int = 0
  /// Those of them whose successors are still to be explored.
  public internal(set) var queued: Int = 0
  /// The moves that were made, to new states or known ones.
  public internal(set) var transitions: Int = 0
  /// The number of moves that lead to the farthest state.
  public internal(set) var depth: Int = 0
  /// The bytes that hold the states, without the machines and messages that states share.
  public internal(set) var bytes: Int = 0
  /// How many bytes the table of states is about to add at once.
  public internal(set) var imminentBytes: Int = 0
}

/// What an exhaustive search has shown.
public struct ModelVerdict: Sendable {
  /// What it has shown about one property.
  public struct Property: Hashable, Sendable {
    /// The name.
    public let name: String
    /// When it has to hold.
    public let kind: Outcome.PropertyResult.Kind
    /// `held` only if the search was complete, or for a `sometimes` that was reached.
    public let standing: Standing
  }

  /// The model as it was searched, with its size and bounds.
  public let model: ClusterModel
  /// The counts at the end.
  public let counts: ModelProgress
  /// Whether every state within the bounds was visited.
  public let isComplete: Bool
  /// How many of the states are at rest.
  public let statesAtRest: Int
  /// The number of renamings of nodes under which states were taken for one; 1 without symmetry.
  public let renamings: Int
  /// The rules, the closures and the judge of histories.
  public let properties: [Property]
  /// Why the search is no pass although nothing is violated; empty if it is one.
  public let gaps: [String]
  /// What the bounds have kept from happening.
  public let remarks: [String]
  /// A shortest path to a violation, for `Story` and `RunPage`.
  public let counterexample: RunRecord?
  /// The number of its moves after all nodes have started.
  public let counterexampleLength: Int?

  /// The violation, if there is one.
  public var finding: Finding? { counterexample?.outcome.finding }

  /// `valid` only if the search was complete and has no gaps.
  public var outcome: Outcome.Verdict {
    counterexample != nil ? .invalid : gaps.isEmpty ? .valid : .unknown
  }
}

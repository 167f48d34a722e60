package import Testing

/// What went wrong in one run.
package struct Failure {
  package let kind: ConcurrencyFinding.Kind
  package let text: String
  /// The place of a failed expectation.
  package let location: SourceLocation?
  /// Whether each rerun that fails is reported too, as by XCTest.
  var isLoud: Bool = false

  package init(_ kind: ConcurrencyFinding.Kind, _ text: String, at location: SourceLocation? = nil)
  {
    (self.kind, self.text, self.location) = (kind, text, location)
  }

  /// Whether another failure is the same bug; the values in their texts may differ.
  func isLike(_ other: Failure?) -> Bool {
    guard let other, kind == other.kind, location == other.location else { return false }
    return kind != .error || text.prefix { $0 != "(" } == other.text.prefix { $0 != "(" }
  }
}

/// A bug that `explore` has found.
public struct ConcurrencyFinding: Sendable {
  /// The ways in which a run fails.
  @nonexhaustive
  public enum Kind: Sendable {
    /// An `#expect` or `#require` failed, or an issue was recorded.
    case expectation
    /// The body threw an error.
    case error
    /// The body cannot go on, since every task waits and no timer is pending; or locks are taken in a cycle.
    case deadlock
    /// A task does not end although the body has returned.
    case leak
    /// The body did not return within the step limit.
    case stepLimit
  }

  /// How the run failed.
  public let kind: Kind
  /// The seed that repeats it; under exhaustive search, the number of its schedule.
  public let seed: UInt64
}

/// What `explore` has done.
public struct ExplorationSummary: Sendable {
  /// How many schedules were tried, without the reruns of a finding.
  public internal(set) var runs: Int = 0
  /// How many jobs ran in them.
  public internal(set) var jobs: Int = 0
  /// Whether every run was made and passed; an inconclusive exploration has no finding, and has not passed.
  public internal(set) var hasPassed: Bool = false
  /// The bug that ended the exploration, if any.
  public internal(set) var finding: ConcurrencyFinding?
}

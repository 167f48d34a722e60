import Determinism

/// The pauses of the log's clients, which all follow from the option `retry_backoff`.
struct Backoff: Sendable {
  /// The longest pause after a refusal.
  var longest: Nanoseconds = .milliseconds(20)

  /// How often a reader looks for fetches that were refused or have timed out.
  var betweenFetches: Nanoseconds { longest / 2 }
  /// How often a member of a group polls when nothing arrives.
  var betweenPolls: Nanoseconds { longest / 4 }

  func afterRefusal(by draw: Draw) -> Nanoseconds { draw.between(longest / 10, longest) }

  /// Leaves the producer that has taken a transactional ID over time to use it.
  func afterFencing(by draw: Draw) -> Nanoseconds { draw.between(longest * 5, longest * 25) }
}

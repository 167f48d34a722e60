import Determinism
import ProtocolKit

/// Tells a client when to give up on a broker: one that has failed for good redirects nobody.
struct Silence: Sendable {
  /// Longer than a restart takes, so that a client usually keeps its broker.
  private static let limit: Nanoseconds = .seconds(1)

  /// When the first unanswered request was sent.
  private var since: LocalTime?

  /// Takes note of a request, and returns whether it should go to another broker.
  mutating func ask(at now: LocalTime) -> Bool {
    let first = since ?? now
    since = first
    return now - first >= Self.limit
  }

  /// Takes note of an answer.
  mutating func end() { since = nil }
}

import Determinism
import ProtocolKit

/// How a client leaves a silent broker: one that has failed for good redirects nobody.
struct Failover: Sendable {
  let brokers: Membership
  /// How long a broker may be silent.
  let limit: Nanoseconds
}

/// For how long a client's requests have gone unanswered.
struct Silence: Sendable {
  /// When the first unanswered request was sent.
  private var since: LocalTime?

  /// Takes note of a request for a broker; returns the next one if the request should go there instead.
  mutating func ask(_ broker: NodeID, at now: LocalTime, under failover: Failover?) -> NodeID? {
    let first = since ?? now
    since = first
    guard let failover, now - first >= failover.limit else { return nil }
    return failover.brokers.wrapping(failover.brokers.place(of: broker) + 1)
  }

  /// Takes note of an answer.
  mutating func end() { since = nil }
}

import Determinism
import ProtocolKit
import Workloads

/// Acknowledged records that a failover has lost.
extension ReplicationInvariants {
  /// Whatever was acknowledged is in the last leader's log, or somebody said that it is gone.
  mutating func judgeLosses(by leader: NodeID) throws(InvariantViolation) {
    for place in told.values where ghosts[leader].history.epoch(at: place.position) != place.epoch {
      counts[.reported] += 1
      guard !dropped.contains(where: { $0.from <= place && place <= $0.through }) else { continue }
      throw ReplicationRule.reported.broken(
        "an acknowledged record disappeared and nobody said so",
        detail: """
          the acknowledged write at \(place) is not in the log of leader \(leader), and no \
          rewind reported it
          """)
    }
  }

  /// A lost record, about the takeover that lost it.
  func detail(ofLosing place: LogPlace, by leader: NodeID) -> Sentence {
    let other = ghosts[leader].history.epoch(at: place.position)
    let successor = other > place.epoch ? other : ghosts[leader].leads ?? other
    return """
      the acknowledged write at \(place) is not in the log of the leader \
      \(leader)\(about: successor.takeover)
      """
  }

  /// The setting by which a failover may lose a record that was written at a level.
  func setting(thatLosesAt level: ConsistencyLevel?) -> String? {
    guard !configuration.keeps(level) else { return nil }
    return level == .one && configuration.failover != .monitor
      ? "write_levels.one" : configuration.lossySetting
  }
}

import ProtocolKit
import Workloads

/// What it means when a request says itself how many copies it wants.
///
/// A level holds for both phases of a request. So a read that wants one copy writes back to one copy only,
/// and what it saw may be missed by the next one, however many copies writes want.
extension DynamoConfiguration {
  /// How many replicas take part in the phases of a request.
  struct Copies: Hashable, Sendable {
    /// How many have to say what they hold.
    let asked: Int
    /// How many must have what they are told on their disks.
    let told: Int
  }

  /// How many replicas a request waits for in each phase.
  func copies(for level: ConsistencyLevel?) -> Copies {
    switch level {
    case nil: Copies(asked: readQuorum, told: writeQuorum)
    case .one: Copies(asked: 1, told: 1)
    case .quorum:
      Copies(asked: Quorums.majority(of: replicas), told: Quorums.majority(of: replicas))
    case .all: Copies(asked: replicas, told: replicas)
    }
  }
}

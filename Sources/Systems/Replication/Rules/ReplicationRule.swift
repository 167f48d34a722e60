import ProtocolKit
import Workloads

/// What the servers of a replicated database tell rules.
enum ReplicationObservation: Sendable {
  /// A user who wanted so many copies was told that a record is written, by a leader of this epoch.
  case told(LogPlace, at: ConsistencyLevel?, in: Epoch)
  /// A leader of this epoch showed a user its database up to a record.
  case shown(LogPlace, in: Epoch)
  /// A server dropped the end of its log and said so.
  case rewound(from: LogPlace, through: LogPlace)
}

/// The rules of a replicated database.
enum ReplicationRule: Int, RuleName {
  case oneLeader, equalLogs, equalState, copied, survives, fenced, reported, caughtUp

  var rule: Rule {
    switch self {
    case .oneLeader:
      Rule(
        "one-leader-per-epoch", "an epoch has one leader",
        because: """
          Epoch and LSN identify a record. Two leaders in one epoch write different records \
          under the same identity, and no replica can detect the divergence.
          """)
    case .equalLogs:
      Rule(
        "equal-logs", "logs that share a record are equal up to it",
        because: """
          A replica that rejoins must first rewind to the point of divergence. Otherwise it \
          keeps and serves writes that the leader does not have.
          """)
    case .equalState:
      Rule(
        "equal-state", "replicas that applied the same log hold the same rows",
        because: """
          Replication relies on deterministic replay. A statement that uses random numbers, \
          clocks or generated IDs gives each replica different rows.
          """)
    case .copied:
      Rule(
        "acknowledged-is-copied", "an acknowledged write is fsynced on its write quorum",
        because: """
          Synchronous replication must wait for the quorum before it acknowledges. Otherwise \
          one failover loses the write.
          """)
    case .survives:
      Rule(
        "acknowledged-survives", "a new leader has every write that was acknowledged or read",
        because:
          "All replicas adopt the new leader's log, so a write that it lacks is lost for good.")
    case .fenced:
      Rule(
        "one-leader-at-a-time", "no leader answers clients after a later one has",
        because: """
          A deposed leader must be fenced. In a split brain both leaders answer clients, and \
          only one of the two histories survives.
          """)
    case .reported:
      Rule(
        "loss-is-reported", "the loss of an acknowledged write is reported",
        because: """
          Asynchronous replication may lose acknowledged writes in a failover. An operator can \
          repair only what is reported.
          """)
    case .caughtUp:
      Rule(
        "caught-up", "after the heal every live replica applies what was committed before it",
        because: "A replica that never catches up is one copy fewer than clients were promised.")
    }
  }
}

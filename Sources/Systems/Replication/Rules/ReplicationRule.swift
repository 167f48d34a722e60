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
        because:
          "Records are told apart by epoch and position: two leaders of one epoch write different records "
          + "under the same name, and no server can see that its log is another one.")
    case .equalLogs:
      Rule(
        "equal-logs", "logs that share a record are equal up to it",
        because:
          "A follower that has the leader's last record must have all before it as well: otherwise it is a "
          + "copy in name only, and what it shows never was.")
    case .equalState:
      Rule(
        "equal-state", "servers that carried out the same records hold the same",
        because:
          "Replicas are copies because the same log gives the same database: a statement that depends on who "
          + "carries it out leaves each of them with rows of its own.")
    case .copied:
      Rule(
        "acknowledged-is-copied", "what is acknowledged is on as many disks as was asked for",
        because:
          "Synchronous copies are paid for with waiting: an answer that does not wait for them promises "
          + "what one broken server can take back.")
    case .survives:
      Rule(
        "acknowledged-survives", "a new leader has everything that users were told or shown",
        because:
          "A failover may cost time and not data: what users were told or shown is gone for good if the new "
          + "leader does not have it, because everybody else follows its log.")
    case .fenced:
      Rule(
        "one-leader-at-a-time", "no leader answers users after a later one has",
        because:
          "With two leaders at work each has users who are told that all is well, and only one of the two "
          + "histories can be kept.")
    case .reported:
      Rule(
        "loss-is-reported", "a record that was acknowledged and is dropped is reported",
        because:
          "Asynchronous copies may lose what was acknowledged. Somebody has to know what: nothing can be "
          + "repaired that nobody hears of.")
    case .caughtUp:
      Rule(
        "caught-up", "after the heal every live server carries out what counted by then",
        because:
          "Once all faults have ended, every follower gets the records that it missed: one that does not is a "
          + "copy less than users were promised.")
    }
  }
}

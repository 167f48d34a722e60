import Determinism
import ProtocolKit
import Workloads

/// What servers tell the rules.
enum PercolatorObservation: Sendable {
  /// A shard wrote a record.
  case wrote(Columns.Record, at: JournalPosition)
  /// A coordinator tells a user what became of its change.
  case told(Receipt, to: UserID)
}

/// The rules of transactions with snapshot isolation, in the order in which reports list them.
enum PercolatorRule: Int, RuleName {
  case timestampsGrow, oneFate, allLocked, firstCommitter, commitsAfterReads, snapshots, truthful,
    durable, locksEnd

  var rule: Rule {
    switch self {
    case .timestampsGrow:
      Rule(
        "timestamps-grow", "every timestamp is higher than all that were given out before",
        because:
          "A transaction sees what has a lower timestamp. If they go back, it does not see what was "
          + "committed before it began, and writes over it.")
    case .oneFate:
      Rule(
        "one-fate", "a transaction ends in the same way at all its keys, and for good",
        because:
          "A transfer that is committed at one account and rolled back at the other takes money from "
          + "one and gives it to nobody.")
    case .allLocked:
      Rule(
        "locked-before-commit", "a transaction is committed only when all its keys are locked",
        because:
          "At a key that is not locked somebody else may be faster, and half of it is missing.")
    case .firstCommitter:
      Rule(
        "first-committer-wins", "nobody overwrites what was committed since it began",
        because:
          "It has not seen that version: what it writes is computed from an older one, and the other "
          + "change is lost.")
    case .commitsAfterReads:
      Rule(
        "commits-after-reads", "a commit timestamp is later than every read that did not see it",
        because:
          "A reader was shown the key as of a time. Something that is committed before that time changes "
          + "the past: who reads again, or reads another key of the transaction, sees two states at once."
      )
    case .snapshots:
      Rule(
        "reads-see-their-snapshot", "a read shows the newest version as of its timestamp",
        because: "An older one is half of a state that was gone when the reader began.")
    case .truthful:
      Rule(
        "users-hear-the-truth",
        "an operation has its effect once if its user was told so, and never if not",
        because:
          "A user who hears of a failure does it again. If the first attempt counts after all, it is "
          + "done twice.")
    case .durable:
      Rule(
        "promises-are-durable", "what a shard says of a transaction is on its disk",
        because:
          "Coordinators and other shards act on it. Who can forget it by losing power has promised "
          + "nothing.")
    case .locksEnd:
      Rule(
        "locks-end", "with everyone up and connected, every lock goes",
        because:
          "The coordinator of a lock may be gone for ever. If nobody ends its transaction, the key is "
          + "lost for everybody.")
    }
  }
}

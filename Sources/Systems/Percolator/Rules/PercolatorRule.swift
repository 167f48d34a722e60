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
    durable, locksEnd, snapshotIsolation, serializable

  var rule: Rule {
    switch self {
    case .timestampsGrow:
      Rule(
        "timestamps-grow", "the oracle's timestamps strictly increase",
        because:
          """
          A snapshot includes the commits with lower timestamps. If timestamps go back, a \
          transaction misses commits that preceded it, and overwrites them.
          """)
    case .oneFate:
      Rule(
        "one-fate", "a transaction commits or rolls back on all its keys, and for good",
        because:
          """
          This is atomicity. A transfer that commits on one account and rolls back on the other \
          creates or destroys money.
          """)
    case .allLocked:
      Rule(
        "locked-before-commit", "a transaction commits only after all its keys are prewritten",
        because:
          """
          On a key that is not locked, another transaction can commit first, and this one is left \
          partly applied.
          """)
    case .firstCommitter:
      Rule(
        "first-committer-wins",
        "no transaction overwrites a version committed after its start timestamp",
        because:
          "Its write was computed from an older snapshot, so the other transaction's update is lost."
      )
    case .commitsAfterReads:
      Rule(
        "commits-after-reads",
        "a commit timestamp is higher than that of every read that missed the write",
        because:
          """
          A commit below a read that was already served changes that reader's snapshot: it can \
          see one key before the transaction and another after it.
          """)
    case .snapshots:
      Rule(
        "reads-see-their-snapshot", "a read returns the newest version at or below its timestamp",
        because: "Any other version is not part of the reader's snapshot.")
    case .truthful:
      Rule(
        "users-hear-the-truth",
        "an acknowledged operation takes effect once, and a failed one never",
        because:
          """
          A client retries what was reported as failed. If the first attempt commits after all, \
          the operation is executed twice.
          """)
    case .durable:
      Rule(
        "promises-are-durable", "a shard reports a lock or an outcome only once it is durable",
        because:
          """
          Coordinators and other shards act on the reply. A record that is not fsynced can be \
          lost in a power failure.
          """)
    case .locksEnd:
      Rule(
        "locks-end", "after the heal, every lock is resolved",
        because:
          """
          The coordinator of a lock may never return. Unless another node resolves the lock, its \
          key stays blocked.
          """)
    case .snapshotIsolation:
      Rule(
        "snapshot-isolation",
        "the isolation checker finds no anomaly that snapshot isolation forbids",
        because:
          """
          This is the promise that the other rules serve, judged without them and without the \
          order of timestamps: only by which versions each transaction read and installed.
          """)
    case .serializable:
      Rule(
        "serializable", "the dependency graph of the committed transactions has no cycle",
        because:
          """
          Snapshot isolation is serializable as long as transactions write every key that they \
          rely on. Otherwise two of them can each miss the other's write: write skew.
          """)
    }
  }
}

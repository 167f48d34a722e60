import Determinism
import ProtocolKit
import Workloads

/// What servers tell the rules.
enum PercolatorObservation: Sendable {
  /// A shard wrote a record.
  case wrote(Columns.Record, at: JournalPosition)
  /// A coordinator tells a user what became of its change.
  case told(Receipt, to: UserID)
  /// A shard starts with this state.
  indirect case recovered(Columns)
  /// A shard takes this for a bound on the timestamps of all reads that it has served, in any life.
  case bounded(Timestamp)
  /// The oracle wrote the end of a range.
  case reserved(Timestamp, at: JournalPosition)
}

/// The rules of transactions with snapshot isolation, in the order in which reports list them.
enum PercolatorRule: Int, RuleName {
  case timestampsGrow, oneFate, allLocked, firstCommitter, commitsAfterReads, snapshots, truthful,
    durable, locksEnd, snapshotIsolation, serializable
  case recovered, safePoint, collected, justified, commitWait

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
        "one-fate",
        """
        a transaction either commits on all its keys or rolls back on all of them, and that \
        outcome never changes
        """,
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
        """
        a transaction's commit timestamp is higher than the timestamp of every read of its keys \
        that did not see its writes
        """,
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
        "an acknowledged operation takes effect exactly once, and one reported as failed never takes effect",
        because:
          """
          A client retries what was reported as failed. If the first attempt commits after all, \
          the operation is executed twice.
          """)
    case .durable:
      Rule(
        "promises-are-durable",
        "a lock, an outcome or a timestamp is reported only once it is durable",
        because:
          """
          Coordinators and other shards act on the reply. A record that is not fsynced can be \
          lost in a power failure.
          """)
    case .locksEnd:
      Rule(
        "locks-end", "after the faults heal, every lock is resolved and every operation ends",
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
    case .recovered:
      Rule(
        "recovers-what-it-wrote",
        """
        after a restart or a log compaction, a shard has exactly the state that its surviving log \
        records describe
        """,
        because:
          "A lock, version or rollback record that is dropped or altered changes the outcome of a transaction."
      )
    case .safePoint:
      Rule(
        "safe-point-is-safe",
        """
        garbage collection removes only records older than the safe point, a timestamp that every \
        shard has stored durably and below which no shard has a lock
        """,
        because:
          """
          A lock is resolved from the record at its primary. Without that record, a committed \
          transaction looks rolled back.
          """)
    case .collected:
      Rule(
        "garbage-is-collected",
        """
        after the faults heal, garbage collection on every shard advances past the transactions \
        that began before they healed
        """,
        because: "Without garbage collection, versions and transaction records grow without bound.")
    case .justified:
      Rule(
        "abort-has-cause",
        """
        a transaction is rolled back only after a conflict or a timeout, fails only for lack of \
        funds, and is refused as "too old" only if it began before the safe point of garbage \
        collection
        """,
        because: "Refusing every transaction would satisfy every other safety rule.")
    case .commitWait:
      Rule(
        "recovery-waits-for-clocks",
        "a shard commits an abandoned transaction only after its timestamp has passed on every clock",
        because:
          """
          Without that wait, a coordinator with a fast clock reads the write, and after that one with a \
          slow clock does not.
          """)
    }
  }
}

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
  /// Where followers serve reads: a server answered one from its database up to a position.
  case read(LogPosition)
}

/// The rules of a replicated database.
enum ReplicationRule: Int, RuleName {
  case oneLeader, equalLogs, equalState, copied, survives, fenced, reported, caughtUp
  case durable, recovers, counted, committedIsCopied, committedStays, appliedIsCommitted
  case electedByQuorum, leaseIsOver, neverBack, fresh, restored, compacted

  var rule: Rule {
    switch self {
    case .oneLeader:
      Rule(
        "one-leader-per-epoch",
        "each epoch (a leader's term) has at most one leader, which is elected or promoted only once in it",
        because: """
          Epoch and LSN identify a record. Two leaders in one epoch write different records \
          under the same identity, and no replica can detect the divergence.
          """)
    case .equalLogs:
      Rule(
        "equal-logs", "if two logs contain the same record, they are identical up to that record",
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
        "one-leader-at-a-time",
        "no leader answers a client after the leader of a later epoch has answered one",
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
        "caught-up",
        """
        after the faults heal, every live replica applies all records that were committed before \
        they healed
        """,
        because: "A replica that never catches up is one copy fewer than clients were promised.")
    case .durable:
      Rule(
        "reported-is-durable",
        """
        a follower reports a log position to another server, or serves a read at it, only after it \
        has fsynced its log up to there
        """,
        because: """
          Leaders, candidates and readers rely on the position. A power loss must not take \
          it back.
          """)
    case .recovers:
      Rule(
        "recovers-its-log",
        "a restarted server recovers exactly the log that it had written to disk",
        because: """
          Recovery that drops records loses copies that were counted. Recovery that brings \
          back truncated records revives writes that the cluster discarded.
          """)
    case .counted:
      Rule(
        "copies-are-reported",
        """
        a leader counts a follower towards a record's write quorum only if the follower has \
        confirmed that record in the leader's epoch
        """,
        because: """
          A position from another epoch or a divergent log refers to other records. Counting \
          it commits writes that the follower does not have.
          """)
    case .committedIsCopied:
      Rule(
        "committed-is-copied",
        """
        a leader commits a record only once a write quorum has fsynced it; while the quorum's \
        members change, both the old and the new quorum must have it
        """,
        because: """
          While the write quorum changes, a candidate may find the old one or the new one. \
          A record of an earlier epoch is safe only behind one of the current epoch.
          """)
    case .committedStays:
      Rule(
        "committed-stays", "no electable server truncates a committed record",
        because: """
          Each truncated copy shrinks the quorum that holds the record, until an election \
          can miss it.
          """)
    case .appliedIsCommitted:
      Rule(
        "applied-is-committed", "a follower applies only what a leader has committed",
        because: """
          A failover can discard any other record after clients have read it.
          """)
    case .electedByQuorum:
      Rule(
        "elected-by-quorum",
        """
        a candidate claims the lease only after enough servers to overlap every write quorum have \
        reported logs no newer than its own
        """,
        because: """
          Only a set that intersects every write quorum is sure to include a server with \
          all committed records.
          """)
    case .leaseIsOver:
      Rule(
        "lease-is-over",
        """
        no server stands for election while the leader still uses its lease, and no leader acts \
        after its lease has expired
        """,
        because: """
          A leader that still commits makes the positions that a candidate collects stale, \
          and a leader that still reads misses the writes of its successor.
          """)
    case .neverBack:
      Rule(
        "server-never-goes-back",
        "a server never answers a read from an older state than it did before, even after a restart",
        because: """
          Clients that stay with one server rely on this for monotonic reads without a token.
          """)
    case .fresh:
      Rule(
        "fresh-is-caught-up",
        """
        a follower that considers itself up to date as of some time, for `max_staleness`, has \
        applied every record that was committed by that time
        """,
        because: """
          Bounded staleness is measured from that instant. A follower that is still catching \
          up can be arbitrarily stale.
          """)
    case .restored:
      Rule(
        "quorum-is-restored",
        "after the faults heal, every live follower that `degrade` had dropped rejoins the write quorum",
        because: """
          A leader that stays degraded keeps fewer copies than configured, and leaves fewer \
          servers that can succeed it.
          """)
    case .compacted:
      Rule(
        "log-is-compacted", "a server takes a snapshot at least once every `retained` log records",
        because: """
          Without snapshots, the log and the time to recover from it grow without bound.
          """)
    }
  }
}

import ProtocolKit

/// The rules of a leaderless database.
enum DynamoRule: Int, RuleName {
  case acknowledgedIsKept, replacedBySuccessor, siblingsAreConcurrent, noResurrection
  case replicasAgree, hintsDrain, agreedInOrder, promisesAreKept
  case saidIsDurable, recoversAll, uniqueDots, timesFollowCauses, elementsAreCarried
  case hintsAreKept, purgeIsConfirmed, tombstonesDrain, ringInStages, ringSettles, replicasFailApart
  case spreadsInTime, readIsDurable, acceptedIsPromised

  var rule: Rule {
    switch self {
    case .acknowledgedIsKept:
      Rule(
        "acknowledged-is-kept", "an acknowledged write is durable on W replicas",
        because:
          """
          A read quorum is sure to overlap a write only if W of the key's replicas have it, or \
          something newer, on disk. Hints count only with a sloppy quorum.
          """)
    case .replacedBySuccessor:
      Rule(
        "replaced-by-successor", "a version is replaced only by one that supersedes it",
        because:
          """
          A replica may drop a version when a writer who had read it replaces it, or, under \
          last-write-wins, for a higher timestamp with a fixed tie-break. Anything else is a lost \
          write.
          """)
    case .siblingsAreConcurrent:
      Rule(
        "siblings-are-concurrent",
        "a replica keeps two versions of a key as siblings only if they were written concurrently",
        because:
          """
          A version that the other's writer had seen is no conflict. Kept as a sibling, it \
          returns old data to readers, and such siblings pile up.
          """)
    case .noResurrection:
      Rule(
        "no-resurrection", "a deleted value does not return after its tombstone is purged",
        because:
          """
          Without the tombstone a replica cannot tell a deleted value from a new write. So no \
          replica or hint may hold the value when the tombstone is purged.
          """)
    case .replicasAgree:
      Rule(
        "replicas-agree", "replicas converge",
        because:
          """
          Once writes stop and the network has healed, anti-entropy must make all replicas of a \
          key equal: that is eventual consistency.
          """)
    case .hintsDrain:
      Rule(
        "hints-drain", "after the faults heal, hints are handed off to their replicas",
        because:
          """
          A hint is a write that its replica lacks. Hinted handoff must deliver it once the \
          replica is reachable.
          """)
    case .agreedInOrder:
      Rule(
        "agreed-in-order", "each Paxos round builds on the value committed before it",
        because:
          """
          A round that starts from any other value undoes a committed write, or revives one that \
          clients saw as not applied.
          """)
    case .promisesAreKept:
      Rule(
        "promises-are-kept", "an acceptor remembers the ballots that it promised",
        because:
          """
          An acceptor that forgets a promise accepts proposals from superseded ballots. Promises \
          must survive restarts, snapshots and commits.
          """)
    case .saidIsDurable:
      Rule(
        "said-is-durable",
        "a server sends a version, an acknowledgement or a Paxos vote only once it is on disk",
        because:
          """
          Others act on versions, acknowledgements, Paxos votes and ring stages. A power loss must \
          not take back any of them.
          """)
    case .recoversAll:
      Rule(
        "recovers-what-it-had",
        "a restarted server recovers exactly the state that it had written to its journal",
        because:
          """
          Versions, hints, promises, executed requests, the latest timestamp and the ring stage \
          must all survive snapshots and restarts.
          """)
    case .uniqueDots:
      Rule(
        "unique-dots",
        "no two versions of a key have the same dot (the replica ID and counter that identify a write)",
        because:
          """
          A replica that knows a dot takes a new version with that dot for one that was replaced, \
          and drops it.
          """)
    case .timesFollowCauses:
      Rule(
        "times-follow-causes",
        """
        unless timestamps come from wall clocks, a write gets a later timestamp than any that its \
        client or its coordinator has seen
        """,
        because:
          """
          Under last-write-wins, a write with a lower timestamp than what its client or its \
          coordinator has seen is acknowledged and discarded.
          """)
    case .elementsAreCarried:
      Rule(
        "elements-are-carried",
        "with siblings, a new version of a set contains every element of the versions that it replaces",
        because:
          """
          Replicas drop every version in the causal context of a write. An element that the write \
          does not carry over is lost.
          """)
    case .hintsAreKept:
      Rule(
        "hints-are-kept", "a hint is dropped only when it is delivered or has expired",
        because:
          """
          A hint may be one of the W copies of an acknowledged write, or the only way by which a \
          key reaches its new replica.
          """)
    case .purgeIsConfirmed:
      Rule(
        "purge-is-confirmed",
        """
        with `gc_grace`, a tombstone is purged only after every server has confirmed it and the \
        grace period has then passed
        """,
        because:
          """
          A replica, a hint or a message in flight that still has the deleted value brings it back \
          once the tombstone is gone.
          """)
    case .tombstonesDrain:
      Rule(
        "tombstones-drain",
        "with `gc_grace`, the tombstones that exist when the faults heal are eventually purged",
        because:
          """
          With gc_grace and all servers up, a tombstone that stays is a leak.
          """)
    case .ringInStages:
      Rule(
        "ring-changes-in-stages",
        """
        a ring change enters its next stage only when all servers have reached the current one, \
        and reads go to a new replica only after it has received its keys
        """,
        because:
          """
          Quorums overlap only between neighbouring stages, and only if the new replicas have \
          every acknowledged write before reads turn to them.
          """)
    case .ringSettles:
      Rule(
        "ring-change-ends",
        "a ring change that is in progress when the faults heal eventually completes",
        because:
          """
          Until it ends, writes need quorums of both rings and no tombstone is collected.
          """)
    case .replicasFailApart:
      Rule(
        "replicas-fail-apart", "a key has N replicas in distinct failure domains",
        because:
          """
          Two replicas in one domain fail together, so one failure can take a whole write quorum.
          """)
    case .spreadsInTime:
      Rule(
        "spreads-in-time",
        "a coordinator sends no write or read repair to replicas after the request has timed out",
        because:
          """
          After a pause, what it has read or written may be older than a tombstone that has been \
          purged since.
          """)
    case .readIsDurable:
      Rule(
        "read-is-durable",
        "with blocking read repair, a read returns a value only after W servers have it on disk",
        because:
          """
          With fewer copies, the next read quorum can miss a version that a client has seen.
          """)
    case .acceptedIsPromised:
      Rule(
        "accepted-is-promised",
        "an acceptor that accepts a proposal also promises its ballot, and so rejects earlier ballots",
        because:
          "Without that promise, a late proposal of an earlier ballot replaces the accepted one.")
    }
  }
}

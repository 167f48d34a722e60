import ProtocolKit

/// The rules of a leaderless database.
enum DynamoRule: Int, RuleName {
  case acknowledgedIsKept, replacedBySuccessor, siblingsAreConcurrent, noResurrection
  case replicasAgree, hintsDrain, agreedInOrder, promisesAreKept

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
        "siblings-are-concurrent", "siblings are concurrent writes",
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
        "hints-drain", "hints are handed off after the heal",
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
    }
  }
}

import ProtocolKit

/// The rules of Zab's phases, in their order, and then those of taking and leaving a role.
enum ZabRule: Int, RuleName {
  case votes, epochHistory, epochPromise, oneLeader, leaderCompleteness, truncation
  case synchronized, established, primaryOrder, durability, recovery
  case election, tenure, timeouts, service

  var rule: Rule {
    switch self {
    case .votes:
      Rule(
        "zab-votes-improve",
        """
        in each election round, a server never votes for a candidate that ranks below itself or \
        below its previous vote
        """,
        because:
          "Servers that do not rank votes in one total order can outvote each other for ever.")
    case .epochHistory:
      Rule(
        "zab-epoch-history",
        """
        a server that takes part in an election has every transaction that was committed in the \
        epochs before its currentEpoch
        """,
        because: """
          Elections rank currentEpoch above the last zxid. A server with the epoch but not its \
          history wins, and truncates committed transactions on the others.
          """)
    case .epochPromise:
      Rule(
        "zab-epoch-promise",
        """
        a follower accepts a new epoch (with ACKEPOCH) only once that epoch and the history that \
        it reports are on its disk; it counts towards only one leader's quorum for that epoch, \
        and acknowledges nothing in earlier epochs afterwards
        """,
        because: "A new leader relies on a quorum that lets no earlier leader commit any more.")
    case .oneLeader:
      Rule(
        "zab-one-leader", "an epoch has one leader, which a quorum has accepted",
        because: "Two leaders of one epoch give the same zxid to different transactions.")
    case .leaderCompleteness:
      Rule(
        "zab-leader-completeness",
        "the leader of a new epoch has every transaction that was committed in earlier epochs",
        because: "Synchronization makes the leader's history that of every follower.")
    case .truncation:
      Rule(
        "zab-truncation", "TRUNC and snapshots remove no committed transaction from a history",
        because: "The copy may be the only one that the next quorum has.")
    case .synchronized:
      Rule(
        "zab-synchronized",
        "a follower acknowledges NEWLEADER only with the leader's history and epoch on disk",
        because: """
          The leader counts the acknowledgement as a durable copy of its whole history. If the \
          follower's disk lacks a part, committed transactions may be on a minority only.
          """)
    case .established:
      Rule(
        "zab-established", "a leader serves only after a quorum has acknowledged NEWLEADER",
        because: "Until then a later leader may begin with another history.")
    case .primaryOrder:
      Rule(
        "zab-primary-order",
        """
        a server logs each transaction exactly as the leader proposed it, in the leader's order \
        and without gaps
        """,
        because: """
          Synchronization compares only last zxids, so it never repairs a history with a gap or a \
          foreign transaction.
          """)
    case .durability:
      Rule(
        "zab-durability",
        """
        a follower acknowledges a transaction only after its fsync, and a transaction commits \
        only when a quorum has it on disk
        """,
        because: "A power loss must not erase a transaction whose client has its result.")
    case .recovery:
      Rule(
        "zab-recovery", "a server restarts with the epochs and the history that its log holds",
        because: "Leaders have counted on what it acknowledged before the crash.")
    case .election:
      Rule(
        "zab-election",
        """
        during an election, a server moves to a later round only if a peer is already in it, and \
        settles only on a leader for which a quorum has voted
        """,
        because: "Either mistake costs the ensemble another election.")
    case .tenure:
      Rule(
        "zab-tenure",
        """
        a server stops leading or following, or closes a connection, only after a timeout, a \
        connection reset, or a message that shows the leader's epoch or history to be out of \
        date
        """,
        because: "A needless step-down or election stops the service of a healthy ensemble.")
    case .timeouts:
      Rule(
        "zab-timeouts",
        "a follower leaves a silent leader, and a leader without a quorum steps down",
        because: "A server that keeps a dead role is missing from the next election's quorum.")
    case .service:
      Rule(
        "zab-service",
        """
        a leader starts serving as soon as a quorum has acknowledged NEWLEADER; it then refuses \
        no request, and commits each transaction as soon as a quorum has acknowledged it
        """,
        because: "A leader that waits for more than a quorum stalls with its slowest follower.")
    }
  }
}

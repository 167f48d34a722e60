public import ProtocolKit

/// The rules of a Raft cluster.
///
/// Public, so that the code that counts them is specialised in other families too (decision 0006).
public enum RaftRule: Int, RuleName {
  case electionSafety, leaderAppendOnly, logMatching, leaderCompleteness, stateMachineSafety
  case monotoneTerm, monotoneCommit, monotoneApplied, oneVotePerTerm, durability, finalCommit
  case electionRestriction, catchUp, equalState, countedCopies

  /// The rule of this name.
  public var rule: Rule {
    switch self {
    case .electionSafety:
      Rule(
        "election-safety", "a term has at most one leader",
        because: """
          Two leaders in one term write different entries with the same index and term, and the \
          consistency check cannot tell them apart.
          """)
    case .leaderAppendOnly:
      Rule(
        "leader-append-only", "a leader never removes entries of its own log",
        because:
          "A leader only adds to its log: what it removes may have been counted as committed.")
    case .logMatching:
      Rule(
        "log-matching",
        """
        if two logs have an entry with the same index and term, they are identical up to that \
        entry
        """,
        because:
          "Logs that share an entry must share all before it: a leader that compares one entry "
          + "relies on that for the rest.")
    case .leaderCompleteness:
      Rule(
        "leader-completeness", "a leader has every entry committed in an earlier term",
        because:
          "A committed entry is in the log of every later leader: one without it overwrites the "
          + "entry on the others, and what clients were told is undone.")
    case .stateMachineSafety:
      Rule(
        "state-machine-safety", "no two servers commit different entries at one index",
        because: """
          All servers must apply the same entry at each index. Otherwise their state machines \
          diverge for good.
          """)
    case .monotoneTerm:
      Rule(
        "monotone-term",
        """
        a server's term never decreases; after a restart it is at least the highest term that \
        the server has sent in a message
        """,
        because: Self.deceived)
    case .monotoneCommit:
      Rule(
        "monotone-commit", "a commit index never goes back while a server runs",
        because: Self.deceived)
    case .monotoneApplied:
      Rule(
        "monotone-applied",
        "a running server's applied index never decreases, and never exceeds its commit index",
        because: Self.deceived)
    case .oneVotePerTerm:
      Rule(
        "one-vote-per-term",
        "a server votes for at most one candidate in each term, even if it restarts",
        because: """
          A vote must be on disk before it is sent. A server that votes twice in a term lets \
          two candidates each reach a majority.
          """)
    case .durability:
      Rule(
        "durability", "a committed entry is fsynced on a quorum",
        because: """
          A follower may acknowledge an entry only after its fsync. Otherwise one power loss \
          can erase a committed entry from a majority.
          """)
    case .finalCommit:
      Rule(
        "final-commit", "no server that lacks a committed entry can win an election",
        because: """
          A leader may commit by counting copies only an entry of its own term. Otherwise a \
          server with a later last term can be elected and overwrite the entry (figure 8 of the \
          Raft paper).
          """)
    case .electionRestriction:
      Rule(
        "election-restriction",
        "a server votes only for a candidate whose log is at least as up to date as its own",
        because:
          "A vote goes only to a candidate whose log is at least as up to date as the voter's: a majority "
          + "has every committed entry, so whoever wins has it as well.")
    case .catchUp:
      Rule(
        "catch-up",
        """
        by the end of the run, every live server has committed all entries that were committed \
        before the faults healed
        """,
        because: "A follower that never catches up is one copy fewer than clients were promised.")
    case .equalState:
      Rule(
        "equal-state",
        "a server's state equals the result of applying its committed entries once each, in order",
        because:
          "Replicas are copies as long as each applies the same commands once and in order: one that does "
          + "not answers differently from then on, though its log is right.")
    case .countedCopies:
      Rule(
        "counted-copies",
        """
        a leader counts a follower as storing an entry only if that follower does store it, and \
        counts no reply to a heartbeat that it has not sent
        """,
        because: """
          A leader commits by its followers' match indexes, and serves reads by their heartbeat \
          replies. A wrong count commits an entry that no quorum has.
          """)
    }
  }

  private static let deceived =
    "Terms and indexes only grow: other servers and clients have acted on the higher value."
}

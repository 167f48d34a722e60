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
        because:
          "A term has at most one leader: two would put different entries at the same place of the "
          + "log under the same term, and nobody could tell them apart.")
    case .leaderAppendOnly:
      Rule(
        "leader-append-only", "a leader never removes entries of its own log",
        because:
          "A leader only adds to its log: what it removes may have been counted as committed.")
    case .logMatching:
      Rule(
        "log-matching", "logs with an entry of the same index and term are equal up to it",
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
        because:
          "All servers apply the same entry at each place: otherwise their states differ for ever.")
    case .monotoneTerm:
      Rule(
        "monotone-term", "a term that was told never goes back, not even after a restart",
        because: Self.deceived)
    case .monotoneCommit:
      Rule(
        "monotone-commit", "a commit index never goes back while a server runs",
        because: Self.deceived)
    case .monotoneApplied:
      Rule(
        "monotone-applied", "what was applied grows, and never beyond what is committed",
        because: Self.deceived)
    case .oneVotePerTerm:
      Rule(
        "one-vote-per-term", "a server votes for one candidate a term, across restarts",
        because:
          "A server votes for one candidate a term, even if it restarts between: with two votes two "
          + "candidates can both have a majority.")
    case .durability:
      Rule(
        "durability", "an entry that commits is on the disks of a quorum",
        because:
          "A committed entry is on the disks of a majority: on fewer, one loss of power can make a "
          + "majority forget it.")
    case .finalCommit:
      Rule(
        "final-commit", "whoever lacks an entry that commits has a log that is behind it",
        because:
          "A committed entry is never taken back: a server that lacks it and has a newer log may still be "
          + "elected, and would overwrite it on the others (figure 8 of the paper).")
    case .electionRestriction:
      Rule(
        "election-restriction", "a server votes only for a candidate whose log is up to date",
        because:
          "A vote goes only to a candidate whose log is at least as up to date as the voter's: a majority "
          + "has every committed entry, so whoever wins has it as well.")
    case .catchUp:
      Rule(
        "catch-up", "after the heal every live server commits what was committed by then",
        because:
          "Once all faults have ended, a leader brings every server up to date: one that never gets the "
          + "entries is a copy less than clients were promised.")
    case .equalState:
      Rule(
        "equal-state", "a server has the state that its entries give, each applied once",
        because:
          "Replicas are copies as long as each applies the same commands once and in order: one that does "
          + "not answers differently from then on, though its log is right.")
    case .countedCopies:
      Rule(
        "counted-copies", "a leader counts only copies and answers that are there",
        because:
          "A leader commits what it believes to be stored by a majority, and reads when it believes that a "
          + "majority still follows: what it merely believes is lost with it.")
    }
  }

  private static let deceived =
    "Numbers that others were told never go back: whoever relied on them would be deceived."
}

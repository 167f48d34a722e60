public import ProtocolKit

/// Known bugs of real Raft implementations, as switches; all off gives the algorithm as published.
public struct RaftDefects: DefectSet {
  /// One bit for each defect.
  public let rawValue: UInt32

  /// Creates a set of defects.
  public init(rawValue: UInt32) {
    self.rawValue = rawValue
  }

  /// A leader counts replicas of an entry of an earlier term as committed.
  ///
  /// Ongaro and Ousterhout, extended version, figure 8 and section 5.4.2; logcabin issue 44.
  /// Nearly unreachable unless an append carries one entry, because the leader's no-op hides it.
  public static let commitPriorTerm = RaftDefects(rawValue: 1 << 0)

  /// The vote is kept in memory only, so that a restarted node may vote twice in one term.
  public static let lostVotedFor = RaftDefects(rawValue: 1 << 1)

  /// A follower acknowledges entries before they are on its disk.
  ///
  /// Needs a loss of power: after a crash of the process alone the entries are still there.
  public static let ackBeforeFsync = RaftDefects(rawValue: 1 << 2)

  /// A candidate counts a vote that was granted in an earlier term.
  ///
  /// xnnyygn/xraft issue 33. Needs messages that are delayed beyond an election timeout.
  public static let staleVoteReply = RaftDefects(rawValue: 1 << 3)

  /// A leader answers reads from its own state without asking whether it still leads.
  ///
  /// Needs clients that read from a deposed leader.
  public static let localLeaderRead = RaftDefects(rawValue: 1 << 4)

  /// A vote is sent before it is fsynced.
  public static let replyBeforePersist: RaftDefects = RaftDefects(rawValue: 1 << 5)

  /// A candidate counts replies, not voters.
  public static let duplicateVoteCount: RaftDefects = RaftDefects(rawValue: 1 << 6)

  /// A server votes without comparing logs.
  public static let voteNoUpToDateCheck: RaftDefects = RaftDefects(rawValue: 1 << 7)

  /// A voter compares logs by their length, not by their last term.
  public static let upToDateLengthFirst: RaftDefects = RaftDefects(rawValue: 1 << 8)

  /// A follower truncates its log behind every append, even a delayed one.
  public static let truncateOnAnyAppend: RaftDefects = RaftDefects(rawValue: 1 << 9)

  /// A follower acknowledges its whole log, not the part that the append verified.
  public static let ackWholeLog: RaftDefects = RaftDefects(rawValue: 1 << 10)

  /// A follower commits up to the end of its log, not of the part that the append verified.
  public static let commitMinLastIndex: RaftDefects = RaftDefects(rawValue: 1 << 11)

  /// A leader takes the hint in a rejection for the match index.
  public static let nackHintAsMatch: RaftDefects = RaftDefects(rawValue: 1 << 12)

  /// The fsync of a truncated entry counts for the entry that replaced it.
  public static let asyncAppendABA: RaftDefects = RaftDefects(rawValue: 1 << 13)

  /// A new leader serves reads before an entry of its term has committed.
  public static let readIndexNoNoop: RaftDefects = RaftDefects(rawValue: 1 << 14)

  /// A leader sends no snapshot to a follower that lacks just its last entry.
  public static let snapBoundary: RaftDefects = RaftDefects(rawValue: 1 << 15)

  /// A snapshot lacks the session table.
  public static let snapDropsSessions: RaftDefects = RaftDefects(rawValue: 1 << 16)

  /// A follower restores a delayed snapshot that is older than its state.
  public static let snapInstallOlder: RaftDefects = RaftDefects(rawValue: 1 << 17)

  /// A follower that installs a snapshot goes back to the term of its last entry.
  public static let snapTermRegress: RaftDefects = RaftDefects(rawValue: 1 << 18)

  /// A server that has lost only its link to the leader raises the term without a pre-vote.
  public static let termInflation: RaftDefects = RaftDefects(rawValue: 1 << 19)

  /// A leader that hears no replies keeps its followers loyal and never steps down.
  public static let deafLeader: RaftDefects = RaftDefects(rawValue: 1 << 20)

  /// A lease runs from the arrival of a reply, not from the sending of the heartbeat.
  public static let leaseFromReply: RaftDefects = RaftDefects(rawValue: 1 << 21)

  /// A lease lasts a whole election timeout, with no allowance for clock drift.
  public static let leaseNoDriftBound: RaftDefects = RaftDefects(rawValue: 1 << 22)

  /// A leader keeps its lease after it has sent TimeoutNow.
  public static let leaseKeptOnTransfer: RaftDefects = RaftDefects(rawValue: 1 << 23)

  /// A restarted follower numbers its ReadIndex requests from one again.
  public static let readIndexIDReuse: RaftDefects = RaftDefects(rawValue: 1 << 24)

  /// A leader changes the configuration before an entry of its term has committed.
  public static let memberNoTermCommit: RaftDefects = RaftDefects(rawValue: 1 << 25)

  /// Joint consensus counts one majority of all voters instead of one in each configuration.
  public static let jointOneCounter: RaftDefects = RaftDefects(rawValue: 1 << 26)

  /// A server keeps a configuration whose entry was truncated.
  public static let configurationNoRollback: RaftDefects = RaftDefects(rawValue: 1 << 27)

  /// A snapshot holds the latest configuration, not that of its last entry.
  public static let snapWrongConfiguration: RaftDefects = RaftDefects(rawValue: 1 << 28)

  /// A wiped server returns as the member that it was.
  public static let reincarnateWipedMember: RaftDefects = RaftDefects(rawValue: 1 << 29)

  /// Dead server cleanup has no lower bound on the number of voters.
  ///
  /// hashicorp/consul issue 5922.
  public static let autopilotBreaksQuorum: RaftDefects = RaftDefects(rawValue: 1 << 30)

  /// The rule that would end a run before the stale read that the bug's scenario shows.
  public static var waivers: [DefectWaiver<RaftDefects>] {
    [DefectWaiver(.leaseKeptOnTransfer, waives: [ExtensionRule.leaseForfeit])]
  }

  /// Every defect with the name that scenarios use, in the order of introduction.
  public static let catalogue: [(slug: String, defect: RaftDefects)] = [
    ("raft-commit-prior-term", .commitPriorTerm),
    ("raft-lost-votedfor", .lostVotedFor),
    ("raft-ack-before-fsync", .ackBeforeFsync),
    ("raft-stale-vote-reply", .staleVoteReply),
    ("raft-local-leader-read", .localLeaderRead),
    ("raft-reply-before-persist", .replyBeforePersist),
    ("raft-dup-vote-count", .duplicateVoteCount),
    ("raft-vote-no-uptodate-check", .voteNoUpToDateCheck),
    ("raft-uptodate-length-first", .upToDateLengthFirst),
    ("raft-truncate-on-any-ae", .truncateOnAnyAppend),
    ("raft-ack-whole-log", .ackWholeLog),
    ("raft-commit-min-lastindex", .commitMinLastIndex),
    ("raft-nack-hint-as-match", .nackHintAsMatch),
    ("raft-async-append-aba", .asyncAppendABA),
    ("raft-readindex-no-noop", .readIndexNoNoop),
    ("raft-snap-boundary-lt", .snapBoundary),
    ("raft-snap-drops-sessions", .snapDropsSessions),
    ("raft-snap-install-older", .snapInstallOlder),
    ("raft-snap-term-regress", .snapTermRegress),
    ("partb-term-inflation", .termInflation),
    ("part1-deaf-leader", .deafLeader),
    ("raft-lease-from-reply", .leaseFromReply),
    ("raft-lease-no-drift-bound", .leaseNoDriftBound),
    ("raft-lease-kept-on-transfer", .leaseKeptOnTransfer),
    ("raft-readindex-id-reuse", .readIndexIDReuse),
    ("raft-member-no-term-commit", .memberNoTermCommit),
    ("raft-joint-one-counter", .jointOneCounter),
    ("raft-conf-no-rollback", .configurationNoRollback),
    ("raft-snap-wrong-config", .snapWrongConfiguration),
    ("raft-reincarnate-wiped-member", .reincarnateWipedMember),
    ("autopilot-breaks-quorum", .autopilotBreaksQuorum),
  ]
}

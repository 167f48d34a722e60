import ProtocolKit

/// Known bugs of single-leader replication, as switches.
struct ReplicationDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Clients are answered as soon as the leader has a record on disk, whatever the policy says.
  ///
  /// Redis with Sentinel, as Kingsbury (2013) lost more than half of what was acknowledged.
  static let localAcknowledgement = ReplicationDefects(rawValue: 1 << 0)

  /// A leader goes on when its lease is over, as if no other server could have been elected.
  ///
  /// GitHub's incident of 21 October 2018; Elasticsearch issue 10407.
  static let noFence = ReplicationDefects(rawValue: 1 << 1)

  /// A new row has the highest identifier in the table plus one, even if another row had that one before.
  ///
  /// GitHub's incident of September 2012, with MySQL's AUTO_INCREMENT and keys in Redis.
  static let reusedIdentifiers = ReplicationDefects(rawValue: 1 << 2)

  /// A leader does without a lost follower and tells the coordination service nothing.
  ///
  /// MySQL's semi-synchronous replication falls back so after `rpl_semi_sync_source_timeout`.
  static let silentDegradation = ReplicationDefects(rawValue: 1 << 3)

  /// The leader shows records that wait for their copies.
  ///
  /// MySQL's wait point AFTER_COMMIT, the only one before version 5.7.
  static let shownBeforeCopied = ReplicationDefects(rawValue: 1 << 4)

  /// Who gives up waiting for copies takes the record for committed.
  ///
  /// PostgreSQL's "canceling wait for synchronous replication": committed locally, and visible.
  static let cancelledWaitCommits = ReplicationDefects(rawValue: 1 << 5)

  /// The candidate whose last record has the latest time of a wall clock wins.
  ///
  /// MongoDB's elections of protocol version 0.
  static let newestClockWins = ReplicationDefects(rawValue: 1 << 6)

  /// A leader that is cut off from its copies while a client waits reports success.
  ///
  /// MongoDB 2.4.3, as Kingsbury (2013) found.
  static let lostConnectionSucceeds = ReplicationDefects(rawValue: 1 << 7)

  /// Who follows a new leader goes on from the end of its log without asking whether that is the same.
  ///
  /// What pg_rewind is for; Kafka's KIP-101.
  static let noRewind = ReplicationDefects(rawValue: 1 << 8)

  /// A follower answers whatever the session has seen.
  ///
  /// Kleppmann, *Designing Data-Intensive Applications*, figure 5-3.
  static let ignoredToken = ReplicationDefects(rawValue: 1 << 9)

  /// Sessions remember what they wrote, and not what they read.
  ///
  /// Kleppmann, figure 5-4; etcd issue 3879.
  static let forgottenReads = ReplicationDefects(rawValue: 1 << 10)

  /// An answer does not tell what its writers had seen of other shards.
  ///
  /// Kleppmann, figure 5-5.
  static let forgottenCauses = ReplicationDefects(rawValue: 1 << 11)

  /// Followers carry statements out anew, though some depend on who does it.
  ///
  /// Kleppmann, chapter 5, "Statement-based replication"; MySQL's unsafe statements.
  static let shippedStatements = ReplicationDefects(rawValue: 1 << 12)

  /// A leader that is never replaced commits what a quorum of followers has, and its own disk has not.
  ///
  /// Found in this implementation, like the four below.
  static let ownCopyNotAwaited = ReplicationDefects(rawValue: 1 << 13)

  /// Recovery takes a snapshot for the whole log, though a power loss cut off the records copied behind it.
  static let tornRewrite = ReplicationDefects(rawValue: 1 << 14)

  /// A former leader tells a server that still fetches from it to drop what it lacks itself.
  static let rewindByDeposed = ReplicationDefects(rawValue: 1 << 15)

  /// A server that has heard of an epoch from its former leader ignores the appointment for that epoch.
  static let ignoredAppointment = ReplicationDefects(rawValue: 1 << 16)

  /// A restarted follower serves reads once it knows the commit position, even if it has not reached it.
  static let readsBeforeCatchUp = ReplicationDefects(rawValue: 1 << 17)

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: ReplicationDefects)] = [
    ("repl-async-failover-loss", .localAcknowledgement),
    ("repl-no-fence-split-brain", .noFence),
    ("repl-id-reuse-after-failover", .reusedIdentifiers),
    ("repl-semisync-degrade", .silentDegradation),
    ("repl-after-commit-phantom", .shownBeforeCopied),
    ("repl-cancel-syncwait-visible", .cancelledWaitCommits),
    ("repl-elect-by-wallclock", .newestClockWins),
    ("repl-neterror-as-ok", .lostConnectionSucceeds),
    ("repl-rejoin-no-rewind", .noRewind),
    ("repl-ryw-lag", .ignoredToken),
    ("repl-nonmonotonic-hop", .forgottenReads),
    ("repl-inconsistent-prefix", .forgottenCauses),
    ("repl-nondeterministic-stmt", .shippedStatements),
    ("repl-own-copy-not-awaited", .ownCopyNotAwaited),
    ("repl-torn-rewrite", .tornRewrite),
    ("repl-rewind-by-deposed", .rewindByDeposed),
    ("repl-appointment-ignored", .ignoredAppointment),
    ("repl-reads-before-catch-up", .readsBeforeCatchUp),
  ]

  /// These rules would end a run before the split brain, the lost write or the divergent log.
  static let waivers: [DefectWaiver<ReplicationDefects>] = [
    DefectWaiver(.noFence, waives: [ReplicationRule.leaseIsOver]),
    DefectWaiver(.newestClockWins, waives: [ReplicationRule.electedByQuorum]),
    DefectWaiver(.noRewind, waives: [ReplicationRule.counted]),
  ]
}

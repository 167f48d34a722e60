import ProtocolKit

/// Known bugs of transactions after Percolator, as switches.
struct PercolatorDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// A shard that meets an abandoned lock rolls it back without asking the primary.
  ///
  /// Peng and Dabek (2010), section 2.2: the primary is the one place where cleaning up and committing meet.
  static let secondaryFirst = PercolatorDefects(rawValue: 1 << 0)

  /// Nothing remains of what was rolled back, so a lock that comes late is granted.
  ///
  /// TiKV keeps rollback records for this; its issue 8439 is about one that was overwritten.
  static let noRollbackRecord = PercolatorDefects(rawValue: 1 << 1)

  /// A restarted oracle begins where its last range began, not where it ended.
  ///
  /// Timestamps that fall back: issue 4884 of PD, and 5709 of TiDB, which speaks of lost updates.
  static let oracleGoesBack = PercolatorDefects(rawValue: 1 << 2)

  /// Readers do not wait for locks, and see the half of a transaction that is committed already.
  ///
  /// Peng and Dabek (2010), section 2.2: a lock below the start timestamp may still be committed below it.
  static let readsPastLocks = PercolatorDefects(rawValue: 1 << 3)

  /// A key is locked for a transaction that has not seen its newest version.
  ///
  /// Berenson and others, *A Critique of ANSI SQL Isolation Levels* (1995): the first committer wins.
  static let lostUpdate = PercolatorDefects(rawValue: 1 << 4)

  /// A late answer to the question for the start timestamp is taken for the commit timestamp.
  ///
  /// Peng and Dabek (2010), section 2.3: the proof needs the locks to be there before the timestamp.
  static let earlyDate = PercolatorDefects(rawValue: 1 << 5)

  /// A transaction gets locks although it may have been rolled back, and that forgotten.
  ///
  /// Issue 9526 of TiKV: a lock that comes after the old ones were ended breaks its transaction.
  static let locksForTheOld = PercolatorDefects(rawValue: 1 << 6)

  /// An asynchronous commitment gets a timestamp below reads that did not see it.
  ///
  /// TiKV keeps the highest timestamp of a read for this; its issue 8589 is a relative.
  static let commitsUnderReads = PercolatorDefects(rawValue: 1 << 7)

  /// A shard that starts again does not know at which times it was read in earlier lives.
  ///
  /// Pull request 8468 of TiKV, for leaders that change.
  static let forgetsReads = PercolatorDefects(rawValue: 1 << 9)

  /// A transaction that is committed, as it has all locks, is rolled back at a primary that has expired.
  ///
  /// Issue 33641 of TiDB.
  static let asyncRollback = PercolatorDefects(rawValue: 1 << 8)

  /// A coordinator that gives up rolls back a transaction that is committed, as all its keys are locked.
  ///
  /// Issue 48301 of CockroachDB: a node that recovers such a transaction commits it, and its own coordinator must not
  /// know better.
  static let rollsBackCommitted = PercolatorDefects(rawValue: 1 << 10)

  /// A user hears of a commitment before its timestamp has passed on all clocks.
  ///
  /// Corbett and others, *Spanner* (2012), section 4.1.2: who begins after that may get an earlier timestamp.
  static let noCommitWait = PercolatorDefects(rawValue: 1 << 11)

  /// A shard commits an abandoned transaction before its timestamp has passed on all clocks.
  ///
  /// Found in this implementation: a secondary that is locked late can raise the timestamp after the primary expired.
  static let recoveryWithoutWait: PercolatorDefects = PercolatorDefects(rawValue: 1 << 12)

  /// A coordinator rolls back a committed transaction when a delayed copy of one of its reads is refused.
  ///
  /// Found in this implementation: the GC safe point had passed the start timestamp at a key that it only read.
  static let lateRefusalAborts: PercolatorDefects = PercolatorDefects(rawValue: 1 << 13)

  /// Every defect with the name that scenarios use.
  static let catalogue: [(slug: String, defect: PercolatorDefects)] = [
    ("perc-resolve-secondary-first", .secondaryFirst),
    ("perc-no-rollback-record", .noRollbackRecord),
    ("perc-oracle-goes-back", .oracleGoesBack),
    ("perc-reads-past-locks", .readsPastLocks),
    ("perc-lost-update", .lostUpdate),
    ("perc-early-commit-timestamp", .earlyDate),
    ("perc-gc-below-lock", .locksForTheOld),
    ("perc-asynccommit-maxts", .commitsUnderReads),
    ("perc-asynccommit-rollback", .asyncRollback),
    ("perc-maxts-lost-on-restart", .forgetsReads),
    ("parcommit-recovery-abort", .rollsBackCommitted),
    ("spanner-no-commit-wait", .noCommitWait),
    ("perc-recovery-no-commit-wait", .recoveryWithoutWait),
    ("perc-late-refusal-aborts", .lateRefusalAborts),
  ]
}

import ProtocolKit

/// Known bugs of transactional stores, as switches.
struct TransactionDefects: DefectSet {
  let rawValue: UInt32

  /// Snapshot isolation without first-updater-wins.
  static let skipsWriteConflicts: TransactionDefects = Self(rawValue: 1 << 0)
  /// Every statement reads the newest snapshot instead of its transaction's.
  static let snapshotPerStatement: TransactionDefects = Self(rawValue: 1 << 1)
  /// SSI aborts nothing, which leaves snapshot isolation.
  static let ignoresDangerousStructures: TransactionDefects = Self(rawValue: 1 << 2)
  /// A scan locks the rows that it finds, and not the gaps between them.
  static let locksRowsOnly: TransactionDefects = Self(rawValue: 1 << 3)
  /// A read of a row that was inserted and updated concurrently conflicts only with the updater.
  static let missesInserter: TransactionDefects = Self(rawValue: 1 << 4)
  /// A read of an absent key takes no SIREAD lock.
  static let noLockOnAbsentKey: TransactionDefects = Self(rawValue: 1 << 5)
  /// SIREAD locks are released at commit, while concurrent transactions still run.
  static let forgetsCommittedReaders: TransactionDefects = Self(rawValue: 1 << 6)
  /// After a write conflict the server retries the write at a new snapshot, but not the reads.
  static let retriesBlindly: TransactionDefects = Self(rawValue: 1 << 7)
  /// After a restart, a retried commit is reported as aborted, so the client runs it again.
  static let forgetsCommitsOnRetry: TransactionDefects = Self(rawValue: 1 << 8)
  /// Each backend publishes only its own commit, so the primary's order differs from the log's.
  static let publishesOutOfOrder: TransactionDefects = Self(rawValue: 1 << 9)
  /// A read checks the vacuum horizon before its backend is descheduled, and not after.
  static let checksHorizonBeforeDelay: TransactionDefects = Self(rawValue: 1 << 10)
  /// Validation and the write phase are not one critical section.
  static let validatesBeforeDelay: TransactionDefects = Self(rawValue: 1 << 11)

  static let catalogue: [(slug: String, defect: TransactionDefects)] = [
    ("txn-lost-update", .skipsWriteConflicts),
    ("txn-read-skew", .snapshotPerStatement),
    ("txn-write-skew", .ignoresDangerousStructures),
    ("txn-phantom", .locksRowsOnly),
    ("ssi-missed-xmin", .missesInserter),
    ("ssi-upsert-unread-miss", .noLockOnAbsentKey),
    ("ssi-forget-committed-readers", .forgetsCommittedReaders),
    ("txn-blind-auto-retry", .retriesBlindly),
    ("txn-retry-duplicate-effects", .forgetsCommitsOnRetry),
    ("long-fork-replica", .publishesOutOfOrder),
    ("mvcc-gc-check-before-snapshot", .checksHorizonBeforeDelay),
    ("occ-validate-not-atomic", .validatesBeforeDelay),
  ]
}

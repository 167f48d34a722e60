import ProtocolKit

/// Known bugs of storage engines, as switches.
struct StorageDefects: DefectSet {
  let rawValue: UInt32

  /// A failed fsync of the write-ahead log is retried, and its success is believed.
  static let retriesSync: StorageDefects = StorageDefects(rawValue: 1 << 0)
  /// The directory is not synced after a rename, so later removals can overtake it.
  static let noDirectorySync: StorageDefects = StorageDefects(rawValue: 1 << 1)
  /// Log records are replayed without a look at their checksums.
  static let noLogChecksum: StorageDefects = StorageDefects(rawValue: 1 << 2)
  /// A bad record in the synced part of a log is taken for a torn tail.
  static let truncatesCorruption: StorageDefects = StorageDefects(rawValue: 1 << 3)
  /// Data blocks of SSTables are read without a look at their checksums.
  static let noBlockChecksum: StorageDefects = StorageDefects(rawValue: 1 << 4)
  /// A page with a valid checksum is accepted whatever its LSN.
  static let acceptsStalePage: StorageDefects = StorageDefects(rawValue: 1 << 5)
  /// Log records that recovery finds in the page cache count as durable.
  static let trustsPageCache: StorageDefects = StorageDefects(rawValue: 1 << 6)
  /// A compaction drops tombstones although older tables may hold their keys.
  static let dropsTombstones: StorageDefects = StorageDefects(rawValue: 1 << 7)
  /// The manifest names an SSTable that was never synced.
  static let tableNotSynced: StorageDefects = StorageDefects(rawValue: 1 << 8)
  /// A dirty page is evicted before the log records of its changes are durable.
  static let pageBeforeLog: StorageDefects = StorageDefects(rawValue: 1 << 9)
  /// A checkpoint is recorded without an fsync of the data file.
  static let checkpointNotSynced: StorageDefects = StorageDefects(rawValue: 1 << 10)

  static let catalogue: [(slug: String, defect: StorageDefects)] = [
    ("disk-fsync-retry", .retriesSync),
    ("disk-no-dirsync", .noDirectorySync),
    ("disk-torn-no-checksum", .noLogChecksum),
    ("disk-corrupt-truncate", .truncatesCorruption),
    ("disk-bitflip-served", .noBlockChecksum),
    ("disk-lost-write", .acceptsStalePage),
    ("wal-recovery-trusts-page-cache", .trustsPageCache),
    ("lsm-tombstone-dropped-early", .dropsTombstones),
    ("lsm-table-not-synced", .tableNotSynced),
    ("btree-page-before-wal", .pageBeforeLog),
    ("btree-checkpoint-not-synced", .checkpointNotSynced),
  ]
}

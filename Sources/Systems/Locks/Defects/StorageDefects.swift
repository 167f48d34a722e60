import ProtocolKit

/// Known bugs of storages that should be fenced, as switches.
struct StorageDefects: DefectSet {
  /// One bit for each defect.
  let rawValue: UInt32

  /// Creates a set of defects.
  init(rawValue: UInt32) {
    self.rawValue = rawValue
  }

  /// The storage ignores tokens.
  ///
  /// Kleppmann, *How to do distributed locking*, 2016; etcd issue 10811.
  static let noFencing = StorageDefects(rawValue: 1 << 0)

  /// The highest token is kept in memory only, so that a restart lets an older one in.
  static let tokenNotPersisted = StorageDefects(rawValue: 1 << 1)

  /// The token is checked when a write arrives, and the write happens when the disk is ready.
  static let checkNotAtomic = StorageDefects(rawValue: 1 << 2)

  /// Reads do not show their token, so that a value read earlier may still be written over.
  ///
  /// Checking writes alone orders writes; it does not make read, modify and write one step.
  static let ignoresReads = StorageDefects(rawValue: 1 << 3)

  /// Every defect with the name that scenarios use, in the order of introduction.
  static let catalogue: [(slug: String, defect: StorageDefects)] = [
    ("lock-no-fencing", .noFencing),
    ("fence-token-not-persisted", .tokenNotPersisted),
    ("fence-check-not-atomic", .checkNotAtomic),
    ("fence-ignores-reads", .ignoresReads),
  ]

  /// The rules that would end a run at the first step of a bug, before its harm shows.
  static let waivers: [DefectWaiver<StorageDefects>] = [
    DefectWaiver([.tokenNotPersisted, .ignoresReads], waives: [StorageRule.contents])
  ]
}

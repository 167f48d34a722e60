public import ProtocolKit

/// Which engine to run, and its sizes in bytes: small, so that a run sees flushes and checkpoints.
public struct StorageConfiguration: Hashable, ValidatedConfiguration {
  /// The engines.
  public enum Kind: String, Hashable, Sendable, CaseIterable {
    /// A log-structured merge tree, after LevelDB and RocksDB.
    case lsm
    /// A B+ tree that is updated in place, after PostgreSQL and InnoDB.
    case btree
  }

  /// How an LSM-tree chooses the tables to merge.
  public enum CompactionStyle: String, Hashable, Sendable, CaseIterable {
    /// Leveled: every level but the first is one sorted run.
    case level
    /// Size-tiered: sorted runs of similar size are merged.
    case universal
  }

  /// The engine.
  public var kind: Kind
  /// Whether a batch is durable only once the synced length of the log, with it, is synced too.
  ///
  /// That takes a second fsync, and lets recovery tell damage to the last records from a torn tail.
  public var verifiesLogTail: Bool = true

  /// How much is written to a memtable before it is flushed.
  public var writeBufferSize: Int = 4_096
  /// The size at which a data block of an SSTable ends.
  public var blockSize: Int = 256
  /// The bits per key of an SSTable's Bloom filter; zero for none.
  public var bloomBitsPerKey: Int = 10
  /// How tables are chosen for compaction.
  public var compactionStyle: CompactionStyle = .level
  /// The number of tables in level 0 that starts a compaction.
  public var level0Trigger: Int = 4
  /// The number of levels.
  public var levelCount: Int = 4
  /// The size of level 1 that starts a compaction.
  public var levelBase: Int = 8_192
  /// How many times larger each further level is.
  public var levelMultiplier: Int = 10
  /// The size at which leveled compaction begins another table.
  public var targetFileSize: Int = 2_048
  /// How large the newer runs may be, in percent of the oldest, before all runs are merged.
  public var sizeAmplificationPercent: Int = 200
  /// The size at which the manifest is rewritten.
  public var manifestSize: Int = 1_024

  /// The size of a page of the B-tree.
  public var pageSize: Int = 1_024
  /// The number of pages in the buffer pool.
  public var bufferCount: Int = 16
  /// How much is logged before the next checkpoint starts.
  public var checkpointDistance: Int = 16_384
  /// Whether the first change of a page after a checkpoint logs the whole page.
  public var writesFullPages: Bool = true
  /// Whether pages are synced to a doublewrite file before they are written in place.
  public var hasDoublewrite: Bool = false

  /// Whether the family's own server waits for the log before it answers.
  var syncsWrites: Bool = true
  var defects: StorageDefects = []

  /// Creates the defaults of an engine.
  public init(_ kind: Kind = .lsm) {
    self.kind = kind
  }

  /// The longest value: 64 KiB in the LSM-tree, and what fits in a page in the B-tree.
  public var maxValueSize: Int { kind == .lsm ? 65_536 : pageSize - 32 }

  /// Whether recovery can repair a page that a power loss has left half written.
  public var survivesTornPages: Bool { kind == .lsm || writesFullPages || hasDoublewrite }
}

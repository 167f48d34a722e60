import Determinism

/// The files of a node as rules see them: with what no process can know about its disk.
public struct FilesOnDisk: Sendable {
  /// The files as the process sees them, through the page cache.
  public let cached: Files

  /// Looks at the disk below some files.
  package init(_ files: Files) {
    cached = files
  }

  /// The files that bit rot, a latent sector error or a misdirected write has hit.
  ///
  /// A file that was removed or replaced counts for as long as a power loss can bring it back.
  public var damaged: [String] {
    let replaced = cached.directory.durable.keys.filter { cached.directory.cached[$0] == nil }
    return (cached.names + replaced).filter { damageCount(of: $0) > 0 }
  }

  /// How many sectors of a file such faults have hit.
  public func damageCount(of name: String) -> Int {
    [cached.directory.cached[name], cached.directory.durable[name]].reduce(0) { most, inode in
      max(most, inode.map { cached[$0].damageCount } ?? 0)
    }
  }

  /// Whether a sync is under way, or its result has not reached the process yet.
  public var isSyncing: Bool { !cached.syncs.isEmpty }

  /// The length of all files together.
  public var size: Int { cached.directory.cached.values.reduce(0) { $0 + cached[$1].cache.count } }

  /// The I/O of all processes that have used this disk.
  public var usage: FileUsage { cached.usage }
}

/// How much I/O files have seen.
public struct FileUsage: Hashable, Sendable {
  /// The number of reads.
  public internal(set) var reads: Int = 0
  /// The bytes that they returned.
  public internal(set) var bytesRead: Int = 0
  /// The bytes that were written.
  public internal(set) var bytesWritten: Int = 0
  /// The number of syncs, of files and of the directory.
  public internal(set) var syncs: Int = 0
}

public import Determinism

/// The files of a node as rules see them: with what no process can know about its disk.
public struct FilesOnDisk: Sendable {
  /// The files as the process sees them, through the page cache.
  public let cached: Files

  /// Looks at the disk below some files.
  package init(_ files: Files) {
    cached = files
  }

  /// What a power loss would leave now if it spared nothing that was not synced.
  public var synced: Files {
    var files = cached
    _ = files.losePower(nil)
    return files
  }

  /// What one power loss could leave now; the draw chooses which unsynced writes survive.
  public func afterPowerLoss(_ draw: Draw) -> Files {
    var files = cached
    _ = files.losePower(draw)
    return files
  }

  /// The files that bit rot, a latent sector error or a misdirected write has hit, by all their names.
  public var damaged: [String] {
    let names = Array(cached.directory.cached) + Array(cached.directory.durable)
    return names.filter { cached[$0.value].isDamaged }.map(\.key)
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

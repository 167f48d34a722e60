#if os(Linux)
import OrreryLinux
import OrreryPlatform
import Synchronization

/// The user's private on-disk cache of results that are costly to make again; it only ever saves time.
final class ResultCache: Sendable {
  /// The cache of this process; nil if `ORRERY_CACHE_MIB` is zero, or if there is no cache folder that the user owns.
  static let shared: ResultCache? = ResultCache()
  private static let blockSize: Int = 4_096

  let folder: String
  /// The most bytes that the cache's files may take together.
  let limit: Int
  /// How many more bytes this process may write to the cache before it measures the cache's total size on disk again.
  private let credit: Atomic<Int> = Atomic(0)

  private init?() {
    let mebibytes: UInt32? = UserEnvironment.value(of: "ORRERY_CACHE_MIB").flatMap { UInt32($0) }
    guard mebibytes != 0, let home = UserEnvironment.cacheFolder else { return nil }
    (folder, limit) = (home + "/results", Int(mebibytes ?? 2_048) << 20)
    for path in FileTree.ancestors(of: folder + "/") { mkdir(path, 0o700) }
    guard let status = FileTree.status(of: folder + "/"), status.st_uid == geteuid(),
      status.st_mode & 0o077 == 0 || chmod(folder, status.st_mode & 0o700) == 0
    else { return nil }
  }

  /// Accounts for a file that was just added, and evicts the least recently used files if the cache exceeds its limit.
  func noteWrite(of size: Int) {
    guard credit.subtract(size + Self.blockSize, ordering: .relaxed).newValue < 0 else { return }
    var files: [(path: String, size: Int, time: (Int, Int))] = []
    for name in FileTree.names(in: folder) {
      guard let status = FileTree.status(of: "\(folder)/\(name)") else { continue }
      let time: (Int, Int) = (status.st_mtim.tv_sec, status.st_mtim.tv_nsec)
      files.append(("\(folder)/\(name)", status.st_size + Self.blockSize, time))
    }
    var total: Int = files.reduce(0) { $0 + $1.size }
    // A full cache makes some room, or each write would list it again.
    let goal: Int = total > limit ? limit - limit / 16 : limit
    for file in files.sorted(by: { $0.time < $1.time }) where total > goal {
      unlink(file.path)
      total -= file.size
    }
    credit.store(min(limit - total, limit / 16), ordering: .relaxed)
  }
}
#endif

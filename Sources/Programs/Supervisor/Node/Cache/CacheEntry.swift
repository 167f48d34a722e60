#if os(Linux)
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// The place of one result in the `ResultCache`: a file that appears whole or not at all.
///
/// Half of the hash of its key is its name, and the other half encrypts it. A result may quote the environment, and so
/// can be read only by one who knows that already.
final class CacheEntry {
  /// The process with the lock may have been suspended.
  private static let patience: Duration = .seconds(600)

  private let cache: ResultCache
  private let path: String
  private let secret: [UInt8]
  private var lock: Descriptor?

  /// Nil without a cache.
  init?(_ kind: String, key: String) {
    guard let cache = ResultCache.shared else { return nil }
    let hash: String = SHA256(Array(key.utf8)).hex
    (self.cache, path) = (cache, "\(cache.folder)/\(hash.prefix(32)).\(kind)")
    secret = Array(hash.utf8.suffix(32))
  }

  /// It changes when another process writes the entry.
  var version: FileIdentity? { FileTree.status(of: path).map(FileIdentity.init) }

  func open() -> SealedFile? {
    guard let file = Descriptor.open(path, flags: O_RDONLY | O_NONBLOCK) else { return nil }
    futimens(file.number, nil)
    return SealedFile(reading: file, key: secret)
  }

  /// Replaces the entry, unless the work fails.
  func write(by work: (SealedFile) -> Bool) {
    let nonce: UInt64 = UInt64.random(in: 0...UInt64.max)
    let scratch: String = "\(path).\(nonce)"
    guard let file = Descriptor.open(scratch, flags: O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
    else { return }
    let sealed: SealedFile = SealedFile(
      writing: file, key: secret, nonce: nonce, atMost: cache.limit / 2)
    if !work(sealed) || rename(scratch, path) != 0 { unlink(scratch) }
    cache.noteWrite(of: file.status.st_size)
  }

  /// Takes its lock; if another process has that, it only waits for it, so that all who have waited go on together.
  func claim(waiting: () -> Void) {
    guard let file = Descriptor.open(path + ".lock", flags: O_RDWR | O_CREAT, mode: 0o600) else {
      return
    }
    let isTaken = { (mode: Int32) in flock(file.number, mode | LOCK_NB) != 0 && errno == EWOULDBLOCK
    }
    guard isTaken(LOCK_EX) else { return lock = file }
    let deadline: ContinuousClock.Instant = .now + Self.patience
    while isTaken(LOCK_SH), .now < deadline {
      waiting()
      usleep(20_000)
    }
  }
}
#endif

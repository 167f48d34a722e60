#if os(Linux)
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// One result in the `ResultCache`: a file, named after the hash of its key, that appears whole or not at all.
///
/// A result may quote the user's environment, so only the user can read the file.
final class CacheEntry {
  /// How long to wait for another process to make the result; that process may have been suspended for good.
  private static let lockTimeout: Duration = .seconds(600)
  /// The pause between two attempts to take the lock, which trades idle wake-ups for a late start.
  private static let lockPollMicroseconds: UInt32 = 20_000
  /// How many hexadecimal digits of the hash form the file's name; 128 bits rule out collisions.
  private static let nameLength: Int = 32

  private let cache: ResultCache
  private let path: String
  private var lock: Descriptor?

  /// Finds the entry for a key, with `kind` as its file extension; fails if the cache is off.
  init?(_ kind: String, key: String) {
    guard let cache = ResultCache.shared else { return nil }
    let hash: String = SHA256(Array(key.utf8)).hex
    self.cache = cache
    path = "\(cache.folder)/\(hash.prefix(Self.nameLength)).\(kind)"
  }

  /// The identity of the entry's file, which changes whenever a process writes the entry.
  var version: FileIdentity? { FileTree.status(of: path).map(FileIdentity.init) }

  /// Opens the entry for reading and marks it as recently used; returns nil for a miss.
  func open() -> RecordFile? {
    guard let file = Descriptor.open(path, flags: O_RDONLY | O_NONBLOCK) else { return nil }
    futimens(file.number, nil)
    return RecordFile(reading: file)
  }

  /// Replaces the entry with the records that `work` appends, unless `work` returns false.
  func write(by work: (RecordFile) -> Bool) {
    let scratch: String = "\(path).\(UInt64.random(in: 0...UInt64.max))"
    guard let file = Descriptor.open(scratch, flags: O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
    else { return }
    let records: RecordFile = RecordFile(writing: file, atMost: cache.limit / 2)
    if !work(records) || rename(scratch, path) != 0 { unlink(scratch) }
    cache.noteWrite(of: file.status.st_size)
  }

  /// Takes the entry's lock, which says that this process is making the result.
  ///
  /// If another process holds the lock, this only waits for its release, so that all waiting processes go on together.
  func claim(waiting: () -> Void) {
    guard let file = Descriptor.open(path + ".lock", flags: O_RDWR | O_CREAT, mode: 0o600) else {
      return
    }
    let isTaken = { (mode: Int32) in flock(file.number, mode | LOCK_NB) != 0 && errno == EWOULDBLOCK
    }
    guard isTaken(LOCK_EX) else { return lock = file }
    let deadline: ContinuousClock.Instant = .now + Self.lockTimeout
    while isTaken(LOCK_SH), .now < deadline {
      waiting()
      usleep(Self.lockPollMicroseconds)
    }
  }
}
#endif

#if os(Linux)
import OrreryDisk

/// The locks that an NFS server has granted; as on Linux's client, `flock` locks all bytes of a file.
///
/// They are not the real kernel's, since the server must be able to take one from a process that still believes in it.
final class NFSLocks {
  struct Lock {
    let file: Int
    let node: Int
    var range: Range<Int>
    let isExclusive: Bool
    /// The open file through which the lock was taken, which also owns the lock unless that is a POSIX record lock,
    /// owned by a process.
    weak var open: DiskFile?
    weak var process: TracedProcess?
    let isOfProcess: Bool
    /// Whether the lock's node has lost power, and so could not release it.
    fileprivate(set) var isAbandoned: Bool = false

    fileprivate var isHeld: Bool {
      isAbandoned || open != nil && (!isOfProcess || process?.hasEnded == false)
    }

    fileprivate func hasOwner(of other: Lock) -> Bool {
      file == other.file && isOfProcess == other.isOfProcess && !isAbandoned
        && (isOfProcess ? process === other.process : open === other.open)
    }

    fileprivate func excludes(_ other: Lock) -> Bool {
      isHeld && file == other.file && range.overlaps(other.range) && !hasOwner(of: other)
        && (isExclusive || other.isExclusive)
    }
  }

  private let lease: RawDuration
  private var locks: [Lock] = []
  private var lastHeard: [Int: RawInstant] = [:]

  init(lease: RawDuration) {
    self.lease = lease
  }

  func renew(ofNode node: Int, at now: RawInstant) { lastHeard[node] = now }

  /// Renews every client's lease, which gives them a grace period after the server has been down.
  func renewAll(at now: RawInstant) { lastHeard = lastHeard.mapValues { _ in now } }

  func hasAny(ofNode node: Int) -> Bool { locks.contains { $0.node == node && !$0.isAbandoned } }

  /// Drops all locks of the clients whose leases have expired and that block `wanted`; returns those clients' nodes.
  ///
  /// An expired lease that blocks nobody stays, as with Linux's courteous server.
  func expire(for wanted: Lock, at now: RawInstant) -> [Int] {
    let late: [Int] = locks.filter {
      $0.excludes(wanted) && $0.node != wanted.node && now - (lastHeard[$0.node] ?? 0) > lease
    }.map(\.node)
    locks.removeAll { late.contains($0.node) }
    return Set(late).sorted()
  }

  func obstacle(to wanted: Lock) -> Lock? { locks.first { $0.excludes(wanted) } }

  func grant(_ lock: Lock) {
    assert(obstacle(to: lock) == nil, "the server grants no conflicting locks")
    release(lock)
    locks.append(lock)
  }

  /// Releases the range of `part` from the locks that its owner holds on the file.
  func release(_ part: Lock) {
    locks = locks.flatMap { (lock: Lock) -> [Lock] in
      guard lock.hasOwner(of: part), lock.range.overlaps(part.range) else { return [lock] }
      let sides: [Range<Int>] = [0..<part.range.lowerBound, part.range.upperBound..<Int.max]
      return sides.filter(lock.range.overlaps).map { side in
        var rest: Lock = lock
        rest.range = lock.range.clamped(to: side)
        return rest
      }
    }
  }

  func dropReleased() { locks.removeAll { !$0.isHeld } }

  func abandon(ofNode node: Int) {
    for index in locks.indices where locks[index].node == node { locks[index].isAbandoned = true }
  }

  /// Drops the locks that a node held before it lost power, as its rebooted client asks the server to.
  func forget(node: Int) { locks.removeAll { $0.node == node && $0.isAbandoned } }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's copy of the bytes of a regular file, without its holes.
struct FrozenContents {
  private static let chunk: Int = 64 << 10
  /// The mode of `fallocate` that punches a hole: `FALLOC_FL_PUNCH_HOLE` with `FALLOC_FL_KEEP_SIZE`.
  private static let punchHole: Int = 3

  private let size: Int
  private var chunks: [Descriptor.Extent] = []

  init(of named: Descriptor, within budget: inout SnapshotBudget) throws(SnapshotObstacle) {
    let file: Descriptor = try SnapshotObstacle.need(named.reopened(as: O_RDONLY), "opening a file")
    size = file.status.st_size
    // Read-ahead would turn the preallocated blocks of ext4 into data.
    posix_fadvise(file.number, 0, 0, POSIX_FADV_RANDOM)
    var end: Int = 0
    while let start = file.nextData(from: end) {
      end = file.nextHole(from: start)
      try budget.spend(end - start)
      for offset in stride(from: start, to: end, by: Self.chunk) {
        chunks.append((offset, file.bytes(at: offset, count: min(Self.chunk, end - offset))))
      }
    }
  }

  /// Rewrites the parts of a file that differ from the saved bytes; its times cannot tell, since a store through a
  /// mapping changes none.
  ///
  /// An unchanged file is not opened for writing, which a running program's own would refuse.
  func restore(into named: Descriptor) throws(SnapshotObstacle) {
    let file: Descriptor = try SnapshotObstacle.need(named.reopened(as: O_RDONLY), "opening a file")
    posix_fadvise(file.number, 0, 0, POSIX_FADV_RANDOM)
    lazy var writable: Descriptor? = file.reopened()
    var isRestored: Bool =
      file.status.st_size == size || ftruncate(writable?.number ?? -1, size) == 0
    var end: Int = 0
    for (offset, bytes) in chunks + [(size, [])] where isRestored {
      if end < offset, file.nextData(from: end) ?? .max < offset {
        isRestored =
          RealCall.allocate(Int(writable?.number ?? -1), Self.punchHole, end, offset - end) == 0
      }
      let found: [UInt8] = file.bytes(at: offset, count: bytes.count)
      if isRestored, found.count != bytes.count || memcmp(found, bytes, bytes.count) != 0 {
        isRestored = writable?.put(bytes, at: offset) == true
      }
      end = offset + bytes.count
    }
    guard isRestored else { throw SnapshotObstacle("rewriting a file", code: errno) }
  }
}
#endif

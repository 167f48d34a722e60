#if os(Linux)
import OrreryLinux

/// A snapshot's copy of the bytes of a shared mapping, without its holes.
struct FrozenPages {
  private var runs: [(offset: Int, bytes: [UInt8])] = []

  /// Throws unless a mapping's resident pages are all of its contents, and their list fits into the scratch memory.
  static func requireReadable(size: Int, isSwapped: Bool) throws(SnapshotObstacle) {
    try SnapshotObstacle.unless(!isSwapped, "shared memory is swapped out")
    try SnapshotObstacle.unless(
      size <= Injector.scratchSize * Machine.pageSize, "a process maps over 1 GiB of shared memory")
  }

  /// Copies whole pages from a process.
  ///
  /// With `isMemory`, a page that is not resident is a hole; one of a deleted file may be on the disk instead.
  init(
    at addresses: Range<Int>, isMemory: Bool, by inject: Injector,
    within budget: inout SnapshotBudget
  ) throws(SnapshotObstacle) {
    try inject(.residentPages, addresses.lowerBound, addresses.count, inject.scratch)
    let pages: [UInt8] = try inject.results(addresses.count / Machine.pageSize)
    for run in pages.split(whereSeparator: { isMemory && $0 & 1 == 0 }) {
      let (offset, count): (Int, Int) = (
        run.startIndex * Machine.pageSize, run.count * Machine.pageSize
      )
      try budget.spend(count)
      let bytes: [UInt8]? = inject.thread.read(count, at: Pointer(addresses.lowerBound + offset))
      runs.append((offset, try SnapshotObstacle.need(bytes, "reading shared memory")))
    }
  }

  /// Writes the bytes into a mapping that has only holes.
  func restore(at start: Int, by inject: Injector) throws(SnapshotObstacle) {
    for (offset, bytes) in runs {
      try SnapshotObstacle.unless(
        inject.thread.write(all: bytes, to: Pointer(start + offset)), "shared memory has shrunk")
    }
  }
}
#endif

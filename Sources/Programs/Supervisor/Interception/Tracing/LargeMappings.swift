#if os(Linux)
import OrreryLinux

/// Chooses the addresses of a process's mappings of 2 MiB or more, since only some kernels and file systems would align
/// them.
///
/// They go downwards from a seeded address, far below the small ones. `munmap` is not trapped and `maps` is slow to
/// read, so each is first tried right below the last.
struct LargeMappings {
  static let leastSize: Int = 2 << 20
  /// How many bytes below the top of their address range large mappings may be placed before freed addresses are used
  /// again.
  private static let reach: Int = 64 << 30

  private let top: Int
  /// The address of the process's latest mapping of 2 MiB or more; nil if the addresses below it turned out to be
  /// taken.
  var last: Int?

  init(top: Int) {
    (self.top, last) = (top, top)
  }

  /// Returns a probably free address for `size` bytes, right below the latest large mapping; nil if the process's
  /// mappings must be searched for room.
  func guess(for size: Int) -> Int? {
    last.flatMap { top - $0 + size <= Self.reach ? $0 - size : nil }
  }

  /// Returns the highest address for a large mapping of `size` bytes, given the occupied ranges in ascending order; nil
  /// if there is none.
  func search(for size: Int, among taken: [Range<Int>]) -> Int? {
    var end: Int = top
    for range in taken.reversed() where range.lowerBound < end {
      if end - range.upperBound >= size { break }
      end = range.lowerBound
    }
    // A process whose `maps` cannot be read is left to the kernel.
    return !taken.isEmpty && Architecture.userAddresses.contains(end - size) ? end - size : nil
  }
}
#endif

#if os(Linux)
/// Which blocks of a file take room on the disk, and which of them hold data.
///
/// The real file system could tell, but its answer differs between machines. All ranges are in bytes.
package struct FileBlocks {
  /// The size of a block, and of a page.
  package static let size: Int = 4_096

  private var reserved: RangeSet<Int> = RangeSet()
  private var written: RangeSet<Int> = RangeSet()
  /// By `FALLOC_FL_KEEP_SIZE`; they take no room, since programs free them by punching holes, which is refused.
  private var promised: RangeSet<Int> = RangeSet()
  /// The room that they take.
  package private(set) var bytes: Int = 0

  /// The whole blocks that a range touches.
  static func covering(_ range: Range<Int>) -> Range<Int> {
    range.isEmpty ? 0..<0 : range.lowerBound / size * size..<roundedUp(range.upperBound)
  }

  static func roundedUp(_ offset: Int) -> Int { (offset + size - 1) / size * size }

  /// Whether a write to a range only overwrites, so that the file system has no extent to add or convert.
  func isWritten(_ range: Range<Int>) -> Bool { RangeSet(range).isSubset(of: written) }

  /// The longest beginning of a range whose new blocks fit into some room.
  func prefix(of range: Range<Int>, fitting room: Int) -> Range<Int> {
    var left: Int = max(0, room) / Self.size * Self.size
    for hole in holes(in: range) {
      guard hole.count <= left else { return range.clamped(to: 0..<hole.lowerBound + left) }
      left -= hole.count
    }
    return range
  }

  /// The longest beginning of a range that a full disk still takes.
  func assuredPrefix(of range: Range<Int>) -> Range<Int> {
    let missing: Range<Int>? = RangeSet(holes(in: range)).subtracting(promised).ranges.first
    return missing.map { range.clamped(to: 0..<$0.lowerBound) } ?? range
  }

  mutating func promise(_ range: Range<Int>) { promised.insert(contentsOf: Self.covering(range)) }

  mutating func reserve(_ range: Range<Int>) {
    bytes += holes(in: range).reduce(0) { $0 + $1.count }
    reserved.insert(contentsOf: Self.covering(range))
  }

  mutating func write(_ range: Range<Int>) {
    reserve(range)
    written.insert(contentsOf: Self.covering(range))
  }

  /// Frees the blocks beyond a size.
  mutating func cut(to size: Int) {
    reserved.remove(contentsOf: Self.roundedUp(size)..<Int.max)
    written.remove(contentsOf: Self.roundedUp(size)..<Int.max)
    promised.remove(contentsOf: Self.roundedUp(size)..<Int.max)
    bytes = reserved.ranges.reduce(0) { $0 + $1.count }
  }

  private func holes(in range: Range<Int>) -> RangeSet<Int>.Ranges {
    RangeSet(Self.covering(range)).subtracting(reserved).ranges
  }
}
#endif

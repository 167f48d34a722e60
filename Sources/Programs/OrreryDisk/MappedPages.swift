#if os(Linux)
package import OrreryPlatform
import OrreryLinux

/// A copy of the pages of a file that programs can write to through shared mappings.
///
/// No call shows a store, so it is found afterwards, by comparing the file with this copy.
package struct MappedPages {
  private static let page: Int = FileBlocks.size
  private static let zeros: [UInt8] = Array(repeating: 0, count: page)
  /// How much is read at once.
  private static let chunk: Int = 64 * page

  /// The file, open for reading.
  package let handle: Descriptor
  private var watched: RangeSet<Int> = RangeSet()
  /// By their offsets; a watched page that is missing holds only zeros.
  private var known: [Int: [UInt8]] = [:]

  init(of handle: Descriptor) {
    self.handle = handle
  }

  /// Begins to follow a range of a file that has a size.
  mutating func watch(_ range: Range<Int>, size: Int) {
    let added: RangeSet<Int> = RangeSet(FileBlocks.covering(range)).subtracting(watched)
    watched.formUnion(added)
    for part in added.ranges { _ = takeChanges(in: part, size: size) }
  }

  /// The watched pages in a range that differ from the copy, in order and with what the copy held.
  mutating func takeChanges(in range: Range<Int>, size: Int) -> [Descriptor.Extent] {
    var changed: [Descriptor.Extent] = []
    let pages: Range<Int> = FileBlocks.covering(range).clamped(to: FileBlocks.covering(0..<size))
    for part in watched.intersection(RangeSet(pages)).ranges {
      var next: Int = part.lowerBound
      // A hole was never stored to.
      while let data = handle.nextData(from: next), data < part.upperBound {
        let start: Int = data / Self.page * Self.page
        next = min(start + Self.chunk, part.upperBound)
        changed += compare(handle.bytes(at: start, count: next - start), at: start)
      }
    }
    return changed
  }

  private mutating func compare(_ bytes: [UInt8], at offset: Int) -> [Descriptor.Extent] {
    stride(from: 0, to: bytes.count, by: Self.page).compactMap { start in
      let (old, new) = (known[offset + start] ?? Self.zeros, bytes[start...].prefix(Self.page))
      let isSame: Bool = new.withUnsafeBytes { new in
        new.baseAddress.map { memcmp($0, old, new.count) == 0 } ?? true
      }
      guard !isSame else { return nil }
      known[offset + start] = Array(new) + Self.zeros[new.count...]
      return (offset + start, old)
    }
  }

  /// Follows a truncation, after which all beyond the size reads as zeros.
  mutating func cut(to size: Int) {
    let (last, rest) = (size / Self.page * Self.page, size % Self.page)
    known = known.filter { $0.key < size }
    known[last]?.replaceSubrange(rest..., with: Self.zeros[rest...])
  }
}
#endif

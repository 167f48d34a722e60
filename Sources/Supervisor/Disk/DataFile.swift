#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// A file of a node, with the undo log of its changes since its last sync.
///
/// The real file plays the page cache, so reads and read-only mappings need nothing.
final class DataFile {
  /// The bytes that a change replaced, without holes, and the size before it.
  private struct Change {
    let stamp: Stamp
    let size: Int
    /// What was written; empty if only the size changed.
    let range: Range<Int>
    let old: [(offset: Int, bytes: [UInt8])]
  }

  /// When something happened: its place among all changes of the node, and the node's clock.
  struct Stamp {
    let sequence: Int
    let time: Int64
  }

  /// How much of the unsynced data a power loss spares.
  enum Survival {
    case nothing
    /// The changes up to one that the seed chooses, which may be cut at a page.
    case prefix
    /// Whole changes up to one, and each sector only as some earlier change left it.
    case sectors
  }

  private static let page: Int = 4_096
  private static let sector: Int = 512

  /// Its inode number as programs see it.
  let number: Int
  /// Its path below the node's directory, for stories.
  var name: String
  var size: Int
  /// The wall clock at its last change.
  var modified: Int64
  /// Whether a program can write to it through a shared mapping, which no log shows.
  var isMapped: Bool = false
  /// The sequence of its creation.
  var creation: Int = 0
  private var changes: [Change] = []
  /// What the disk holds of the pages that a failed sync marked as clean.
  private var dropped: SortedMap<Int, [UInt8]> = SortedMap()
  /// Open only while there is something to undo, and only for reading, or the file could not be executed.
  private var handle: Descriptor?

  init(number: Int, name: String, size: Int, modified: Int64) {
    (self.number, self.name, self.size, self.modified) = (number, name, size, modified)
  }

  var isDirty: Bool { !changes.isEmpty || !dropped.isEmpty }
  var oldestChange: Stamp? { changes.first?.stamp }

  /// Keeps what a write to a range, or a new size, is about to destroy; returns the bytes that this takes.
  func prepare(
    toWrite range: Range<Int>, size newSize: Int, through copy: Descriptor, at stamp: Stamp
  )
    -> Int
  {
    handle = handle ?? copy.reopened(as: O_RDONLY)
    guard let handle else { return 0 }
    let doomed: Range<Int> = newSize < size ? newSize..<size : range.clamped(to: 0..<size)
    let old: [(offset: Int, bytes: [UInt8])] = handle.extents(in: doomed)
    changes.append(Change(stamp: stamp, size: size, range: range, old: old))
    // A page that is written to is dirty again, as a whole.
    for page in dropped.keys where range.overlaps(page..<page + Self.page) || page >= newSize {
      dropped[page] = nil
    }
    size = newSize
    return old.reduce(64) { $0 + $1.bytes.count }
  }

  /// Makes the changes up to one durable.
  func sync(through sequence: Int) {
    changes.removeFirst(changes.prefix { $0.stamp.sequence <= sequence }.count)
    if !isDirty { handle = nil }
  }

  /// Marks the same as clean without writing them, as ext4 and XFS do after a failed write-back.
  func drop(through sequence: Int) {
    for change in changes.prefix(while: { $0.stamp.sequence <= sequence }) {
      for page in Self.units(of: change.range, size: Self.page) where dropped[page] == nil {
        var bytes: [UInt8] = handle?.bytes(at: page, count: Self.page) ?? []
        for undone in changes.reversed() {
          let part: Range<Int> = undone.range.clamped(to: page..<page + bytes.count)
          guard !part.isEmpty else { continue }
          bytes[(part.lowerBound - page)..<(part.upperBound - page)] =
            Self.old(part, of: undone)[...]
        }
        dropped[page] = bytes
      }
    }
    sync(through: sequence)
  }

  private func sparedCount(_ survival: Survival, by draw: Draw) -> Int {
    survival == .nothing ? 0 : Int(draw.below(UInt64(changes.count + 1)))
  }

  /// The sequence of the last change of its size alone that a power loss spares.
  func lastTruncation(sparing survival: Survival, by draw: Draw) -> Int? {
    changes.prefix(sparedCount(survival, by: draw)).last { $0.range.isEmpty }?.stamp.sequence
  }

  /// Undoes what a power loss does not spare; returns how many changes that hit, and whether any was torn.
  ///
  /// A truncation before the sequence `committed` is always spared.
  func losePower(sparing survival: Survival, committed: Int, by draw: Draw)
    -> (lost: Int, isTorn: Bool)
  {
    defer { (changes, dropped, handle) = ([], SortedMap(), nil) }
    guard let handle = handle?.reopened(), !isMapped else { return (0, false) }
    let durable: Int? = changes.lastIndex { $0.range.isEmpty && $0.stamp.sequence < committed }
    let kept: Int = max(sparedCount(survival, by: draw), (durable ?? -1) + 1)
    for (place, change) in changes.enumerated().dropFirst(kept).reversed() {
      let pages: [Int] = Self.units(of: change.range, size: Self.page)
      let cut: Int? =
        place == kept && survival == .prefix ? draw.purpose(1).element(of: pages) : nil
      let start: Int = max(cut ?? 0, change.range.lowerBound)
      size = start > change.range.lowerBound ? max(change.size, start) : change.size
      undo(change, in: start..<change.range.upperBound, through: handle)
    }
    let torn: Int = survival == .sectors ? tear(changes[..<kept], through: handle, by: draw) : 0
    for (page, bytes) in dropped where page < size {
      handle.put(Array(bytes.prefix(size - page)), at: page)
    }
    return (changes.count - kept + torn + dropped.count, torn > 0)
  }

  private func undo(_ change: Change, in range: Range<Int>, through handle: Descriptor) {
    ftruncate(handle.number, size)
    guard !change.range.isEmpty else {
      for (offset, bytes) in change.old { handle.put(bytes, at: offset) }
      return
    }
    let part: Range<Int> = range.clamped(to: 0..<size)
    if !part.isEmpty { handle.put(Self.old(part, of: change), at: part.lowerBound) }
  }

  /// Takes each sector back to before a write of the seed's choice; returns how many writes lost some.
  private func tear(_ kept: ArraySlice<Change>, through handle: Descriptor, by draw: Draw) -> Int {
    let writes: [Change] = kept.reversed().prefix { !$0.range.isEmpty }
    return writes.enumerated().count { age, change in
      let lost: [Int] = Self.units(of: change.range, size: Self.sector).filter {
        age < draw.purpose(2 + UInt64($0)).below(UInt64(writes.count + 1))
      }
      for sector in lost {
        let part: Range<Int> = change.range.clamped(to: sector..<sector + Self.sector)
        handle.put(Self.old(part, of: change), at: part.lowerBound)
      }
      return !lost.isEmpty
    }
  }

  /// Where the pages or sectors begin that a range touches.
  private static func units(of range: Range<Int>, size: Int) -> [Int] {
    range.isEmpty
      ? [] : Array(stride(from: range.lowerBound / size * size, to: range.upperBound, by: size))
  }

  /// What a part of its range held before a change; zeros where there was nothing.
  private static func old(_ part: Range<Int>, of change: Change) -> [UInt8] {
    var result = [UInt8](repeating: 0, count: part.count)
    for (offset, bytes) in change.old {
      let both: Range<Int> = part.clamped(to: offset..<offset + bytes.count)
      guard !both.isEmpty else { continue }
      result[(both.lowerBound - part.lowerBound)..<(both.upperBound - part.lowerBound)] =
        bytes[(both.lowerBound - offset)..<(both.upperBound - offset)]
    }
    return result
  }
}
#endif

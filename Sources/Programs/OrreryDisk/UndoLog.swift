#if os(Linux)
import OrreryLinux
import Determinism
import OrreryPlatform

/// When something happened on a disk: its place among all changes of the node, and the node's clock.
package struct DiskStamp {
  let sequence: Int
  let time: Int64
}

/// The changes of one file that have not reached the disk, each with the bytes that it replaced.
package struct UndoLog {
  struct Change {
    enum Kind: Equatable {
      case write
      /// Through a mapping, to one page.
      case store
      case resize(to: Int)
    }

    let kind: Kind
    let stamp: DiskStamp
    /// The size of the file before it.
    let size: Int
    /// What was written; empty for a new size.
    let range: Range<Int>
    /// Without holes.
    let old: [Descriptor.Extent]
    /// Whether it changes the file's size or extents, which ext4 keeps in its journal.
    let isJournaled: Bool
    /// For a new size, the blocks that the file had.
    let blocks: FileBlocks?
    /// The pages that a sync of a range has made durable.
    var synced: RangeSet<Int> = RangeSet()
    /// Whether it went past the page cache, and so waits only in the device's cache.
    var isDirect: Bool = false

    var bytes: Int { old.reduce(64) { $0 + $1.bytes.count } }
    var grows: Bool { range.upperBound > size }
    var isSynced: Bool { RangeSet(range).isSubset(of: synced) }

    /// Whether it touches several pages or sectors.
    func spans(_ unit: Int) -> Bool { range.lowerBound / unit < (range.upperBound - 1) / unit }

    /// Where the pages or sectors begin that it touches.
    func units(of size: Int) -> StrideTo<Int> {
      stride(from: range.lowerBound / size * size, to: range.upperBound, by: size)
    }

    /// What a part of its range held before; zeros where there was nothing.
    func old(_ part: Range<Int>) -> [UInt8] {
      var result = [UInt8](repeating: 0, count: part.count)
      for (offset, bytes) in old {
        let both: Range<Int> = part.clamped(to: offset..<offset + bytes.count)
        guard !both.isEmpty else { continue }
        result[(both.lowerBound - part.lowerBound)..<(both.upperBound - part.lowerBound)] =
          bytes[(both.lowerBound - offset)..<(both.upperBound - offset)]
      }
      return result
    }
  }

  /// The range of a sync of the whole file.
  package static let everything: Range<Int> = 0..<1 << 62
  private static let page: Int = FileBlocks.size

  private(set) var changes: [Change] = []
  /// The sequence up to which a sync of a range has made the file's sizes durable.
  private var sizesSynced: Int = 0
  /// What the disk holds of the pages that a failed sync marked as clean.
  private var dropped: SortedMap<Int, [UInt8]> = SortedMap()
  /// The sequences of the last write that grew the file, and of the last other one that spans sectors.
  private var lastAppend: Int = 0
  private var lastWideOverwrite: Int = 0
  private var lastDirectWrite: Int = 0

  /// What it takes of our memory.
  var bytes: Int { changes.reduce(0) { $0 + $1.bytes } }

  var isEmpty: Bool { changes.isEmpty && dropped.isEmpty }

  /// These may still be true after a sync of only that write's range.
  var hasAppend: Bool { lastAppend >= firstWrite }
  var hasWideOverwrite: Bool { lastWideOverwrite >= firstWrite }
  var hasDirectWrite: Bool { lastDirectWrite >= firstWrite }

  private var firstWrite: Int { changes.first { !$0.range.isEmpty }?.stamp.sequence ?? .max }

  /// Whether it has more than sizes that are durable up to a sequence.
  func canLose(after committed: Int) -> Bool {
    !dropped.isEmpty || changes.last { !$0.range.isEmpty || $0.stamp.sequence > committed } != nil
  }

  /// Whether writing a range back needs new extents or a new size.
  func allocates(in range: Range<Int> = everything) -> Bool {
    changes.contains { $0.isJournaled && $0.range.overlaps(range) && !$0.isSynced }
  }

  mutating func append(_ change: Change) {
    changes.append(change)
    if change.isDirect { lastDirectWrite = change.stamp.sequence }
    if change.grows {
      lastAppend = change.stamp.sequence
    } else if change.spans(Survival.sector) {
      lastWideOverwrite = change.stamp.sequence
    }
    // A page that is written to is dirty again, as a whole.
    let end: Int = if case .resize(let size) = change.kind { size } else { .max }
    for page in dropped.keys where change.range.overlaps(page..<page + Self.page) || page >= end {
      dropped[page] = nil
    }
  }

  /// Makes durable what the changes up to one did to the pages of a range, and to the size.
  mutating func sync(_ range: Range<Int> = everything, through sequence: Int) {
    let count: Int = changes.prefix { $0.stamp.sequence <= sequence }.count
    guard range != Self.everything else { return changes.removeFirst(count) }
    sizesSynced = sequence
    for place in 0..<count where changes[place].range.overlaps(FileBlocks.covering(range)) {
      changes[place].synced.insert(contentsOf: FileBlocks.covering(range))
    }
    changes = Self.needed(of: changes[..<count].drop { $0.isSynced }) + changes[count...]
  }

  /// Makes durable what a flush of the device does: the direct writes up to one, unless their extents are uncommitted.
  ///
  /// Returns those writes. Each has written back what was dirty in its pages.
  mutating func flush(through sequence: Int, committed: Int) -> [Change] {
    let count: Int = changes.prefix { $0.stamp.sequence <= sequence }.count
    var (flushed, pages): ([Change], RangeSet<Int>) = ([], RangeSet())
    for place in (0..<count).reversed() {
      let change: Change = changes[place]
      if change.isDirect, !change.isSynced,
        !change.isJournaled || change.stamp.sequence <= committed
      {
        flushed.append(change)
        pages.insert(contentsOf: FileBlocks.covering(change.range))
      }
      // An earlier write that needs extents keeps waiting for them.
      guard !change.isJournaled || change.stamp.sequence <= committed else { continue }
      changes[place].synced.formUnion(
        pages.intersection(RangeSet(FileBlocks.covering(change.range))))
    }
    guard !flushed.isEmpty else { return [] }
    let rest: ArraySlice<Change> = changes[..<count].drop {
      $0.range.isEmpty ? $0.stamp.sequence <= committed : $0.isSynced
    }
    changes = Self.needed(of: rest) + changes[count...]
    return flushed
  }

  /// A synced write stays only while it may set the size, because an earlier change may be lost.
  private static func needed(of changes: ArraySlice<Change>) -> [Change] {
    let least: Int = changes.map(\.size).min() ?? 0
    let isSettled = { (change: Change) -> Bool in !change.range.isEmpty && change.isSynced }
    return changes.reduce(into: []) { kept, change in
      guard isSettled(change) else { return kept.append(change) }
      guard change.range.upperBound > least else { return }
      guard let last = kept.last, isSettled(last) else { return kept.append(change) }
      if change.range.upperBound > last.range.upperBound { kept[kept.count - 1] = change }
    }
  }

  /// Marks the pages of a range as clean without writing them, as ext4 and XFS do after a failed write-back.
  ///
  /// Returns whether they had grown the file: that size is left to the journal.
  mutating func drop(_ range: Range<Int>, through sequence: Int, of file: Descriptor) -> Bool {
    let pages: Range<Int> = FileBlocks.covering(range)
    let early: ArraySlice<Change> = changes.prefix { $0.stamp.sequence <= sequence }
    // A page that was written to during the sync is dirty again.
    let dirty: Set<Int> = Set(changes[early.endIndex...].flatMap { $0.units(of: Self.page) })
    for change in early {
      for page in change.units(of: Self.page)
      where pages.contains(page) && !dirty.contains(page) && dropped[page] == nil {
        var bytes: [UInt8] = file.bytes(at: page, count: Self.page)
        for undone in changes.reversed() where !undone.synced.contains(page) {
          let part: Range<Int> = undone.range.clamped(to: page..<page + bytes.count)
          guard !part.isEmpty else { continue }
          bytes[(part.lowerBound - page)..<(part.upperBound - page)] = undone.old(part)[...]
        }
        dropped[page] = bytes
      }
    }
    let before: Int = sizesSynced
    sync(range, through: sequence)
    guard changes.first.map({ $0.stamp.sequence > sequence }) ?? true,
      let growth = Self.growth(by: early)
    else { return false }
    changes.insert(growth, at: 0)
    sizesSynced = before
    return true
  }

  /// The size that the writes since the last durable size have given the file, as a change of its own.
  private static func growth(by changes: ArraySlice<Change>) -> Change? {
    let writes: ArraySlice<Change> = changes[
      (changes.lastIndex(where: \.isSynced).map { $0 + 1 } ?? changes.startIndex)...]
    guard let first = writes.first, let last = writes.last(where: \.grows) else { return nil }
    return Change(
      kind: .resize(to: last.range.upperBound), stamp: last.stamp, size: first.size, range: 0..<0,
      old: [], isJournaled: true, blocks: nil)
  }

  /// Takes a file back to what a power loss spares, which includes its sizes up to the sequence `committed`.
  func undo(in file: Descriptor, sparing survival: Survival, committed: Int) -> FileLoss {
    var loss: FileLoss = survival.loss(of: changes, committed: max(committed, sizesSynced))
    if let size = loss.size { ftruncate(file.number, size) }
    let size: Int = file.status.st_size
    // What a surviving truncation has cut off must not come back.
    var visible: Range<Int> = 0..<size
    for (change, lost) in zip(changes, loss.parts).reversed() {
      if case .resize(let new) = change.kind, lost == nil { visible = visible.clamped(to: 0..<new) }
      let isResize: Bool = change.range.isEmpty
      for whole in lost.map({ isResize ? change.old.map { $0..<$0 + $1.count } : $0 }) ?? [] {
        let part: Range<Int> = whole.clamped(to: visible)
        if !part.isEmpty { file.put(change.old(part), at: part.lowerBound) }
      }
    }
    for (page, bytes) in dropped where page < size {
      file.put(Array(bytes.prefix(size - page)), at: page)
    }
    loss.writes += dropped.count
    return loss
  }
}
#endif

#if os(Linux)
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// A file of a node, with the undo log of its changes since its last sync.
///
/// The real file plays the page cache, so reads and read-only mappings need nothing.
package final class DataFile {
  typealias Saved = (handle: Descriptor?, extents: [Descriptor.Extent])
  package typealias ExtendedAttribute = (name: [UInt8], value: [UInt8])

  /// Its inode number as programs see it.
  package let number: Int
  /// Its name on the `NodeDisk`, for stories.
  package var name: String
  /// The wall clock at its last change.
  package var modified: Int64
  /// Its owner and other times, once a call has set them.
  package var attributes: FileAttributes?
  /// The real file has none of them: its file system may lack them, and the sandbox denies those of root.
  package var extended: [ExtendedAttribute] = []
  /// The sequence of its creation, and of the last call that set its mode, owner, times or extended attributes.
  var creation: Int = 0
  var attributeChange: Int = 0
  /// The last change of its inode, for which `fsync` waits, and the last one that `fdatasync` waits for too.
  var inodeChange: DiskStamp?
  var layoutChange: DiskStamp?
  /// Whether its node has written to it or resized it.
  package private(set) var isWritten: Bool = false
  /// How many of its real links are ours, to undo a removal.
  package var linksAside: Int = 0
  package internal(set) var hasName: Bool = true
  /// On a shared volume: the node in whose page cache its unsynced changes are, and those that have mapped it.
  package internal(set) var user: Int?
  package var mappers: Set<Int> = []
  /// That of the node that has changed it last.
  weak var capture: CapturedDisk?
  /// False once it has lost its last name and been closed.
  var takesRoom: Bool = true
  /// Our copy of the descriptor that last wrote to it; nil once the program has closed that.
  weak var writer: Descriptor?
  package private(set) var size: Int
  package private(set) var blocks: FileBlocks = FileBlocks()
  private(set) var log: UndoLog = UndoLog()
  /// Nil unless a program may store to it through a shared mapping.
  package private(set) var mapped: MappedPages?
  /// Open only while there is something to undo, and only for reading, or the file could not be executed.
  private(set) var handle: Descriptor?

  /// A file that is on the disk already counts as having no holes.
  init(number: Int, name: String, size: Int, modified: Int64) {
    self.number = number
    self.name = name
    self.size = size
    self.modified = modified
    blocks.write(0..<size)
  }

  package var isDirty: Bool { !log.isEmpty }

  /// What a range holds now, and the handle by which a change of it can be undone.
  func save(_ range: Range<Int>, through copy: Descriptor) -> Saved {
    let handle: Descriptor? = handle ?? copy.reopened(as: O_RDONLY)
    return (handle, handle?.extents(in: range.clamped(to: 0..<size)) ?? [])
  }

  /// Logs a write; returns the bytes that the log grows by.
  func recordWrite(to range: Range<Int>, over old: Saved, at stamp: DiskStamp, isDirect: Bool)
    -> Int
  {
    handle = old.handle
    inodeChange = stamp
    isWritten = true
    defer { noteWritten(range) }
    return record(.write, of: range, replacing: old.extents, at: stamp, isDirect: isDirect)
  }

  /// Logs a new size, and reserves the blocks of a range; returns the bytes that the log grows by.
  func recordResize(to new: Int, reserving range: Range<Int>, over old: Saved, at stamp: DiskStamp)
    -> Int
  {
    handle = old.handle
    inodeChange = stamp
    isWritten = true
    layoutChange = stamp
    let cost: Int = record(.resize(to: new), of: 0..<0, replacing: old.extents, at: stamp)
    if new < size {
      blocks.cut(to: new)
      mapped?.cut(to: new)
    }
    blocks.reserve(range)
    size = new
    return cost
  }

  private func record(
    _ kind: UndoLog.Change.Kind, of range: Range<Int>, replacing old: [Descriptor.Extent],
    at stamp: DiskStamp, isDirect: Bool = false
  ) -> Int {
    let isJournaled: Bool = range.isEmpty || range.upperBound > size || !blocks.isWritten(range)
    let change: UndoLog.Change = UndoLog.Change(
      kind: kind, stamp: stamp, size: size, range: range, old: old, isJournaled: isJournaled,
      blocks: range.isEmpty ? blocks : nil, isDirect: isDirect)
    if handle != nil { log.append(change) }
    if isJournaled { blocks.write(range) }
    size = max(size, range.upperBound)
    return change.bytes
  }

  func promise(_ range: Range<Int>) { blocks.promise(range) }

  /// Begins to look for stores in a range.
  func watch(_ range: Range<Int>, through copy: Descriptor) {
    if mapped == nil { mapped = copy.reopened(as: O_RDONLY).map(MappedPages.init) }
    mapped?.watch(range, size: size)
  }

  func stopWatching() { mapped = nil }

  /// Logs the pages of a range that stores have changed; returns the bytes that this takes.
  func findStores(in range: Range<Int>, stamping stamp: () -> DiskStamp) -> Int {
    guard let pages = mapped?.takeChanges(in: range, size: size), !pages.isEmpty else { return 0 }
    let stamp: DiskStamp = stamp()
    handle = handle ?? mapped?.handle
    inodeChange = stamp
    return pages.reduce(0) { cost, page in
      let range: Range<Int> = page.offset..<min(page.offset + FileBlocks.size, size)
      return cost + record(.store, of: range, replacing: [page], at: stamp)
    }
  }

  /// Call after a range has changed by something else than a store.
  func noteWritten(_ range: Range<Int>) { _ = mapped?.takeChanges(in: range, size: size) }

  /// Makes the changes of a range up to one durable.
  func sync(_ range: Range<Int> = UndoLog.everything, through sequence: Int) {
    log.sync(range, through: sequence)
    if !isDirty { handle = nil }
  }

  /// Marks the changes of a range up to one as clean without writing them; returns whether they had grown it.
  func drop(_ range: Range<Int>, through sequence: Int) -> Bool {
    defer { if !isDirty { handle = nil } }
    return handle.map { log.drop(range, through: sequence, of: $0) } ?? false
  }

  /// Makes its direct writes up to one durable, as far as their extents are committed; returns them.
  func flush(through sequence: Int, committed: Int) -> [UndoLog.Change] {
    defer { if !isDirty { handle = nil } }
    return log.flush(through: sequence, committed: committed)
  }

  /// Undoes what a power loss does not spare; its sizes up to the sequence `committed` are durable.
  func losePower(sparing survival: Survival, committed: Int) -> FileLoss {
    defer { (log, handle) = (UndoLog(), nil) }
    guard let file = handle?.reopened() else { return FileLoss() }
    let loss: FileLoss = log.undo(in: file, sparing: survival, committed: committed)
    // All changes after a lost size are lost too.
    blocks =
      zip(log.changes, loss.parts).first { $0.blocks != nil && $1 != nil }?.0.blocks ?? blocks
    size = file.status.st_size
    blocks.cut(to: size)
    return loss
  }
}
#endif

#if os(Linux)
package import OrreryCapture
package import OrreryPlatform
package import OrreryLinux

/// The directory of a node and the other folders of its disk, and all that a power loss would take from them.
///
/// A name is relative to the node's directory, or absolute in another folder.
/// The contents of each file have an undo log of their own, and the metadata of all share one journal.
package final class NodeDisk {
  static let mostUndoBytes: Int = 256 << 20
  /// Each dirty file costs us a descriptor, so it counts as this much.
  static let bytesOfDirtyFile: Int = mostUndoBytes / 4_096
  /// Linux looks for dirty pages this often (`dirty_writeback_centisecs`).
  static let scanInterval: Int64 = 5_000_000_000

  package let root: String
  /// The other folders, and the real directory that has them under those paths.
  package let volumes: (paths: [String], root: String)
  /// The bytes that all files may take.
  package let capacity: Int
  /// Otherwise the rules are those of `names: "strict"`.
  let isExt4: Bool
  let aside: String
  package var capture: CapturedDisk?
  package var isFull: Bool = false
  /// Nil while syncs succeed.
  package var failureDropsPages: Bool?
  package var errors: (full: Int, failed: Int) = (0, 0)
  /// Whether anything has changed since this was reset.
  package var hasChanged: Bool = false
  /// The last operation, and whether a call has lacked room or a sync has failed, since these were reset.
  package var lastOperation: DiskOperation?
  package var hasFailedCall: Bool = false
  /// Hears of each operation, after it.
  package var observe: (DiskOperation) -> Void = { _ in }
  /// Whether a store through a mapping has needed more room than there is, since this was reset.
  package var hasOverflowed: Bool = false
  /// Whether `mprotect` or `mremap` could expose more of a file to stores.
  package var hasSharedMappings: Bool = false
  /// The monotonic and the wall clock of the node.
  package var time: (now: Int64, wall: Int64) = (0, 0)
  /// The numbers of the orphans that programs have open or mapped, and of the files that they can store to.
  package var heldOrphans: () -> Set<Int> = { [] }
  package var writablyMappedFiles: () -> Set<Int> = { [] }
  /// Hears that a range of a file is about to change, or its size from there on.
  package var willChange: (DataFile, Range<Int>, Descriptor, _ isResize: Bool) -> Void = {
    _, _, _, _ in
  }
  package internal(set) var hasExceededCapacity: Bool = false
  package let counter: DiskCounter
  var sequence: Int { counter.last }
  /// Nil unless it is a container's layer: it then has only the files that it adopts, which this folder lists.
  let upper: String?

  package internal(set) var files: [Inode: DataFile] = [:]
  /// The files without a name that a program may still hold.
  package internal(set) var orphans: [Inode: DataFile] = [:]
  var dirty: [DataFile] = []
  package internal(set) var mapped: [DataFile] = []
  /// The files that were truncated to nothing, which ext4 writes back when they are closed.
  var rewritten: [DataFile] = []
  var journal: Journal = Journal()
  /// At least what the undo logs take; syncs do not lower it.
  var undoBytes: Int = 0
  /// When the mapped files are next searched for stores.
  var scanTime: Int64?
  var used: Int = 0
  private var fileCount: Int

  /// Takes all that is in its folders as synced; they and `aside` are on one file system.
  package init(
    root: String, volumes: (paths: [String], root: String), aside: String, capacity: Int,
    isExt4: Bool, counter: DiskCounter = DiskCounter(), firstNumber: Int = 0, upper: String? = nil
  ) {
    (self.counter, fileCount, self.upper) = (counter, firstNumber, upper)
    self.volumes = volumes
    self.root = root
    self.aside = aside
    self.capacity = capacity
    self.isExt4 = isExt4
    survey()
  }

  /// The real inode number of an orphan that is gone may belong to another file by now.
  package subscript(status: stat) -> DataFile? {
    files[status.inode]
      ?? orphans[status.inode].flatMap { status.st_nlink == $0.linksAside ? $0 : nil }
  }

  /// The bytes that are free.
  package var room: Int {
    releaseOrphans()
    return isFull ? 0 : max(0, capacity - used)
  }

  func makeFile(_ name: String, size: Int = 0) -> DataFile {
    fileCount += 1
    return DataFile(number: fileCount, name: name, size: size, modified: time.wall)
  }

  func stamp() -> DiskStamp {
    noteClosedFiles()
    counter.last += 1
    hasChanged = true
    return DiskStamp(sequence: sequence, time: time.now)
  }

  func note(_ kind: DiskOperation.Kind, of name: String, crossesPage: Bool = false) {
    let operation: DiskOperation = DiskOperation(kind: kind, name: name, crossesPage: crossesPage)
    lastOperation = operation
    observe(operation)
  }

  /// Starts the write-back of the rewritten files that have been closed.
  package func noteClosedFiles() {
    guard !rewritten.isEmpty else { return }
    let closed: [DataFile] = rewritten.filter { $0.writer == nil && $0.size > 0 }
    rewritten.removeAll { file in !file.isDirty || closed.contains { $0 === file } }
    for file in closed where file.log.allocates() {
      counter.last += 1
      journal.append(.flushed(file), at: DiskStamp(sequence: sequence, time: time.now))
    }
  }

  /// Frees the blocks of an orphan.
  func release(_ inode: Inode) {
    guard let file = orphans.removeValue(forKey: inode) else { return }
    used = used - file.blocks.bytes
    file.takesRoom = false
  }

  /// No call shows the last close of a file, so this is found out when the room matters.
  package func releaseOrphans() {
    guard !orphans.isEmpty else { return }
    let held: Set<Int> = heldOrphans()
    for (inode, file) in orphans where !held.contains(file.number) { release(inode) }
  }

  /// Whether a new name fits.
  package func hasRoomForName() -> Bool {
    if isFull { noteLackOfRoom() }
    return !isFull
  }

  private func noteLackOfRoom() {
    hasFailedCall = true
    if isFull { errors.full += 1 } else { hasExceededCapacity = true }
  }

  /// Exempts a range of a file from `isFull`, without taking room for it; false if the disk is full already.
  package func promise(_ range: Range<Int>, of file: DataFile) -> Bool {
    guard !isFull else { return fit(range, of: file) == range }
    file.promise(range)
    return true
  }

  /// The beginning of a range of a file for which there is room.
  private func fit(_ range: Range<Int>, of file: DataFile) -> Range<Int> {
    let allowed: Range<Int> = isFull ? file.blocks.assuredPrefix(of: range) : range
    guard file.blocks.prefix(of: allowed, fitting: capacity - used) != range else { return range }
    releaseOrphans()
    let part: Range<Int> = file.blocks.prefix(of: allowed, fitting: capacity - used)
    if part != range { noteLackOfRoom() }
    return part
  }

  /// Begins a write to as much of a range as fits; nil if nothing does.
  package func beginWrite(
    to file: DataFile, range: Range<Int>, through copy: Descriptor, isDirect: Bool = false
  ) -> DiskChange? {
    findStores(in: file, range: range)
    let part: Range<Int> = fit(range, of: file)
    if part != range { capture?.add(.shortWrite(range, fitting: part.count), of: file.name) }
    guard !part.isEmpty else { return nil }
    willChange(file, part, copy, false)
    let old: DataFile.Saved = file.save(part, through: copy)
    return DiskChange(range: part) { [self] count in
      guard count > 0 else { return }
      let stamp: DiskStamp = stamp()
      file.writer = copy
      let written: Range<Int> = part.prefix(count)
      let kind: DiskOperation.Kind = written.upperBound > file.size ? .append : .overwrite
      change(file) { file.recordWrite(to: written, over: old, at: stamp, isDirect: isDirect) }
      // A direct write allocates at once, in the running transaction.
      if isDirect, isExt4, file.log.changes.last?.isJournaled == true {
        journal.append(.resized, at: stamp)
      }
      note(kind, of: file.name, crossesPage: FileBlocks.covering(written).count > FileBlocks.size)
    }
  }

  /// Begins a change of size; nil if there is no room for the blocks that it reserves.
  package func beginResize(
    of file: DataFile, to size: Int, reserving range: Range<Int> = 0..<0, through copy: Descriptor
  ) -> DiskChange? {
    guard range.isEmpty || fit(range, of: file) == range else { return nil }
    guard size != file.size || file.blocks.prefix(of: range, fitting: 0).count < range.count else {
      return .nothing
    }
    let tail: Range<Int> = min(size, file.size)..<UndoLog.everything.upperBound
    // The stores so far come before it, as far as it touches their pages.
    findStores(in: file, range: tail)
    willChange(file, tail, copy, true)
    let old: DataFile.Saved = file.save(tail, through: copy)
    return DiskChange { [self] result in
      guard result >= 0 else { return }
      if size < file.size { capture?.cut(file: file.number, named: file.name, to: size) }
      let stamp: DiskStamp = stamp()
      change(file) { file.recordResize(to: size, reserving: range, over: old, at: stamp) }
      note(.resize, of: file.name)
      guard isExt4 else { return }
      journal.append(.resized, at: stamp)
      if size == 0, !rewritten.contains(where: { $0 === file }) { rewritten.append(file) }
    }
  }

  /// Call before a range of a file is mapped shared and writable.
  package func watch(_ file: DataFile, range: Range<Int>, through copy: Descriptor) {
    if file.mapped == nil { mapped.append(file) }
    capture?.hasMappings = true
    file.watch(range, through: copy)
    scanTime = scanTime ?? time.now + Self.scanInterval
  }

  /// Logs the stores to a range of a file that no call has shown.
  func findStores(in file: DataFile, range: Range<Int> = UndoLog.everything) {
    guard file.mapped != nil else { return }
    let before: Int = file.blocks.bytes
    change(file) { file.findStores(in: range, stamping: stamp) }
    guard file.blocks.bytes > before, used > capacity else { return }
    releaseOrphans()
    if used > capacity { (hasOverflowed, hasExceededCapacity) = (true, true) }
  }

  /// Keeps the accounts while some work logs changes of a file; the work returns what the log has grown by.
  private func change(_ file: DataFile, by work: () -> Int) {
    let (wasDirty, before) = (file.isDirty, file.blocks.bytes)
    let known: Int = file.log.changes.count
    let cost: Int = work()
    guard cost > 0 else { return }
    file.capture = capture
    captureWrites(to: file, after: known)
    file.modified = time.wall
    undoBytes = undoBytes + cost
    if file.takesRoom { used += file.blocks.bytes - before }
    guard !wasDirty else { return }
    dirty.append(file)
    undoBytes += Self.bytesOfDirtyFile
  }
}
#endif

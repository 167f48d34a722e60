#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The directory of a node, and all that a power loss would take from it.
///
/// Changes of names are kept in one journal, and a power loss undoes a suffix of it.
final class NodeDisk {
  /// A change of the names, by paths below the directory.
  enum NameChange {
    case made(String)
    case renamed(String, to: String)
    /// A file that lost a name is linked aside; a directory needs only its mode.
    case removed(String, aside: String?, mode: mode_t, file: DataFile?)
  }

  /// Linux writes dirty pages back after this long (`dirty_expire_centisecs`), or when there are too many.
  private static let writeBackAge: Int64 = 30_000_000_000
  private static let mostUndoBytes: Int = 256 << 20
  /// Each costs us a descriptor.
  private static let mostDirtyFiles: Int = 4_096

  let root: String
  /// The bytes that all files may take.
  let capacity: Int
  var isFull: Bool = false
  /// Nil while syncs succeed.
  var failureDropsPages: Bool?
  var errors: (full: Int, failed: Int) = (0, 0)
  /// Whether anything has changed since this was reset.
  var hasChanged: Bool = false
  /// The monotonic and the wall clock of the node.
  var time: (now: Int64, wall: Int64) = (0, 0)
  private(set) var hasExceededCapacity: Bool = false
  private(set) var used: Int = 0
  private(set) var sequence: Int = 0
  private let aside: String
  private let commitsNamesWithData: Bool
  private var files: [Inode: DataFile] = [:]
  private var dirty: [DataFile] = []
  private var journal: [(change: NameChange, stamp: DataFile.Stamp)] = []
  /// The sequence of the last change of names that is durable.
  private var committed: Int = 0
  private var fileCount: Int = 0
  private var undoBytes: Int = 0

  /// Takes all that is in a directory as synced; `aside` is on the same file system.
  init(root: String, aside: String, capacity: Int, commitsNamesWithData: Bool) {
    (self.root, self.aside, self.capacity) = (root, aside, capacity)
    self.commitsNamesWithData = commitsNamesWithData
    survey()
  }

  subscript(status: stat) -> DataFile? { files[status.inode] }

  /// The files that may have unsynced changes from a shared mapping.
  var mappedFiles: [DataFile] { files.values.filter(\.isMapped).sorted { $0.number < $1.number } }

  /// When `writeBack` has something to do.
  var writeBackTime: Int64? {
    let oldest: Int64? = dirty.lazy.compactMap { $0.oldestChange?.time }.min()
    return (journal.first.map { min($0.stamp.time, oldest ?? .max) } ?? oldest).map {
      $0 + Self.writeBackAge
    }
  }

  /// Makes the table agree with the directory.
  private func survey() {
    let known: [Inode: DataFile] = files
    (files, used) = ([:], 0)
    var own = stat()
    stat(root, &own)
    for (path, status) in [(".", own)] + FileTree.entries(of: root) where self[status] == nil {
      let file: DataFile = known[status.inode] ?? makeFile(path)
      (file.name, file.size, file.isMapped) = (path, status.isRegular ? status.st_size : 0, false)
      files[status.inode] = file
      used += file.size
    }
  }

  private func makeFile(_ name: String) -> DataFile {
    fileCount += 1
    return DataFile(number: fileCount, name: name, size: 0, modified: time.wall)
  }

  private func stamp() -> DataFile.Stamp {
    (sequence, hasChanged) = (sequence + 1, true)
    return DataFile.Stamp(sequence: sequence, time: time.now)
  }

  private func status(of path: String) -> stat? {
    var status = stat()
    return lstat("\(root)/\(path)", &status) == 0 ? status : nil
  }

  func has(_ path: String) -> Bool { status(of: path) != nil }

  /// Whether so many more bytes, or a new name, fit.
  func hasRoom(for growth: Int) -> Bool {
    if isFull { errors.full += 1 }
    if growth > capacity - used { hasExceededCapacity = true }
    return !isFull && growth <= capacity - used
  }

  /// Call before a write or a change of size; false if there is no room for it.
  func prepare(_ file: DataFile, toWrite range: Range<Int>, size: Int, through copy: Descriptor)
    -> Bool
  {
    guard size <= file.size || hasRoom(for: size - file.size) else { return false }
    if files[copy.status.inode] === file { used += size - file.size }
    if !file.isDirty {
      dirty.append(file)
      undoBytes += Self.mostUndoBytes / Self.mostDirtyFiles
    }
    file.modified = time.wall
    undoBytes += file.prepare(toWrite: range, size: size, through: copy, at: stamp())
    return true
  }

  /// How many of the real links of a file are ours.
  func linksAside(of file: DataFile?) -> Int {
    journal.count {
      if case .removed(_, _?, _, let other) = $0.change { other === file } else { false }
    }
  }

  private func touchFolder(of path: String) {
    let folder: Substring = path.lastIndex(of: "/").map { path[..<$0] } ?? "."
    status(of: String(folder)).flatMap { files[$0.inode] }?.modified = time.wall
  }

  /// Call after a name was made.
  func noteMade(_ path: String) {
    guard let status = status(of: path) else { return }
    // A real inode number may have belonged to a file that is gone.
    if status.isDirectory || status.st_nlink == 1 { files[status.inode] = makeFile(path) }
    journal.append((.made(path), stamp()))
    if files[status.inode]?.creation == 0 { files[status.inode]?.creation = sequence }
    touchFolder(of: path)
  }

  /// Call before a name is removed or replaced, and the result afterwards with whether that happened.
  func prepareRemoval(of path: String) -> (_ hasHappened: Bool) -> Void {
    guard let status = status(of: path) else { return { _ in } }
    let (file, stamp) = (files[status.inode], stamp())
    var kept: String? = "\(aside)/\(stamp.sequence)"
    if status.isDirectory || link("\(root)/\(path)", kept ?? "") != 0 { kept = nil }
    let others: Int = linksAside(of: file)
    return { [self] hasHappened in
      let change: NameChange = .removed(path, aside: kept, mode: status.st_mode, file: file)
      guard hasHappened else { return Self.forget(change) }
      journal.append((change, stamp))
      touchFolder(of: path)
      guard status.isDirectory || Int(status.st_nlink) - others == 1 else { return }
      used -= files.removeValue(forKey: status.inode)?.size ?? 0
    }
  }

  /// Call after a rename; one that replaced a name shares its stamp with that, and so is atomic.
  func noteRenamed(_ old: String, to new: String, isReplacing: Bool) {
    status(of: new).flatMap { files[$0.inode] }?.name = new
    for path in [old, new] { touchFolder(of: path) }
    journal.append((.renamed(old, to: new), (isReplacing ? journal.last?.stamp : nil) ?? stamp()))
  }

  /// Ends the sync of a file, of a directory, or of everything, that began at a sequence; returns its errno.
  func sync(_ file: DataFile?, isDirectory: Bool, through sequence: Int) -> Int32 {
    let synced: [DataFile] = file.map { [$0] } ?? dirty
    defer { dirty.removeAll { !$0.isDirty } }
    if let dropsPages = failureDropsPages {
      if dropsPages { for file in synced { file.drop(through: sequence) } }
      errors.failed += 1
      return EIO
    }
    for file in synced { file.sync(through: sequence) }
    let commitsAll: Bool = commitsNamesWithData || isDirectory || file == nil
    commitNames(through: commitsAll ? sequence : min(file?.creation ?? 0, sequence))
    return 0
  }

  private func commitNames(through sequence: Int) {
    let count: Int = journal.prefix { $0.stamp.sequence <= sequence }.count
    for (change, _) in journal.prefix(count) { Self.forget(change) }
    if count > 0 { committed = journal[count - 1].stamp.sequence }
    journal.removeFirst(count)
  }

  private static func forget(_ change: NameChange) {
    if case .removed(_, let aside?, _, _) = change { unlink(aside) }
  }

  /// Lets the kernel write back what is old, or everything if there is too much.
  func writeBack() {
    let isOld = { [time, undoBytes] (stamp: DataFile.Stamp) -> Bool in
      time.now - stamp.time >= Self.writeBackAge || undoBytes > Self.mostUndoBytes
    }
    for file in dirty where file.oldestChange.map(isOld) == true { file.sync(through: sequence) }
    if let last = journal.prefix(while: { isOld($0.stamp) }).last {
      commitNames(through: last.stamp.sequence)
    }
    dirty.removeAll { !$0.isDirty }
    if dirty.isEmpty || undoBytes > Self.mostUndoBytes { undoBytes = 0 }
  }

  /// Undoes what was not synced, or some of it; returns a clause for each thing that is lost.
  func losePower(by draw: Draw, tears: Bool) -> (items: [String], isTorn: Bool) {
    writeBack()
    let survival: DataFile.Survival =
      tears ? .sectors : draw.happens(.percent(50)) ? .nothing : .prefix
    let own = { (file: DataFile) -> Draw in draw.purpose(2 + UInt64(file.number)) }
    let kept: Int = survival == .nothing ? 0 : Int(draw.purpose(1).below(UInt64(journal.count + 1)))
    commitNames(through: kept == 0 ? 0 : journal[kept - 1].stamp.sequence)
    // On ext4 truncations stand in the same journal: neither kind survives without the earlier ones of the other.
    for file in dirty where commitsNamesWithData {
      commitNames(through: file.lastTruncation(sparing: survival, by: own(file)) ?? 0)
    }
    var (items, isTorn): ([String], Bool) = ([], false)
    for file in dirty {
      let (lost, torn) = file.losePower(
        sparing: survival, committed: commitsNamesWithData ? committed : 0, by: own(file))
      isTorn = isTorn || torn
      guard lost > 0 else { continue }
      items.append(
        "\(lost) unsynced write\(lost == 1 ? "" : "s") to \(file.name)\(torn ? " (torn)" : "")")
    }
    items += journal.reversed().map { undo($0.change) }.reversed()
    (journal, dirty, undoBytes) = ([], [], 0)
    survey()
    return (items, isTorn)
  }

  private func undo(_ change: NameChange) -> String {
    switch change {
    case .made(let path):
      if let status = status(of: path), status.isDirectory || status.st_nlink == 1 {
        files[status.inode] = nil
      }
      WorkingDirectories.remove("\(root)/\(path)")
      return "the creation of \(path)"
    case .renamed(let old, let new):
      rename("\(root)/\(new)", "\(root)/\(old)")
      return "the rename of \(old) to \(new)"
    case .removed(let path, let aside, let mode, let file):
      _ = aside.map { rename($0, "\(root)/\(path)") } ?? mkdir("\(root)/\(path)", mode & 0o777)
      if let status = status(of: path) { files[status.inode] = file }
      return "the removal of \(path)"
    }
  }

  /// Turns over one bit among the sectors that hold anything but zeros; returns the name of its file.
  func flipBit(at place: UInt64) -> String? {
    var sectors: [(path: String, offset: Int, count: Int)] = []
    for (path, status) in FileTree.entries(of: root) where status.isRegular {
      let extents = Descriptor.open("\(root)/\(path)", flags: O_RDONLY)?.extents(
        in: 0..<status.st_size)
      for (offset, bytes) in extents ?? [] {
        for start in stride(from: 0, to: bytes.count, by: 512) {
          let sector: ArraySlice<UInt8> = bytes[start...].prefix(512)
          if sector.contains(where: { $0 != 0 }) {
            sectors.append((path, offset + start, sector.count))
          }
        }
      }
    }
    guard !sectors.isEmpty else { return nil }
    let (rest, index) = place.quotientAndRemainder(dividingBy: UInt64(sectors.count))
    let (path, start, count) = sectors[Int(index)]
    let offset: Int = start + Int(rest / 8 % UInt64(count))
    guard let file = Descriptor.open("\(root)/\(path)", flags: O_RDONLY)?.reopened() else {
      return nil
    }
    file.put(file.bytes(at: offset, count: 1).map { $0 ^ 1 << UInt8(rest % 8) }, at: offset)
    return path
  }
}
#endif

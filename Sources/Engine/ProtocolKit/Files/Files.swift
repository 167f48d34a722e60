import Determinism

/// The files of one node: one directory behind a page cache, with the crash semantics of POSIX.
///
/// Reads and writes take effect at once and survive a crash of the process. Only what `sync` and
/// `syncDirectory` have covered is certain to survive a power loss.
public struct Files: Sendable {
  /// A sync that has not ended.
  struct PendingSync: Sendable {
    let ticket: FileSync
    /// Nil for the directory.
    let inode: Int?
    let name: String
    var hasBegun: Bool = false
  }

  /// The unit that the disk writes atomically, unless a fault tears it.
  public let sectorSize: Int
  /// Whether a power loss leaves garbage instead of zeros where an append did not reach the disk.
  package var leavesGarbage: Bool = false

  var directory: FileDirectory = FileDirectory()
  var inodes: SortedMap<Int, StoredFile> = SortedMap()
  var syncs: [PendingSync] = []
  var usage: FileUsage = FileUsage()
  private var inodeCount: Int = 0

  /// Creates an empty directory.
  public init(sectorSize: Int = 512) {
    precondition(sectorSize > 1, "a sector has at least two bytes")
    self.sectorSize = sectorSize
  }

  /// The names of all files, sorted.
  public var names: [String] { Array(directory.cached.keys) }

  /// The length of a file in bytes; nil if there is none of this name.
  public func size(of name: String) -> Int? {
    directory.cached[name].flatMap { inodes[$0]?.cache.count }
  }

  /// Creates an empty file, which replaces any other of this name.
  public mutating func create(_ name: String) {
    inodeCount += 1
    inodes[inodeCount] = StoredFile(sectorSize: sectorSize)
    directory.change(inodeCount, from: nil, to: name)
  }

  /// Removes a file.
  public mutating func remove(_ name: String) throws(FileError) {
    directory.change(try inode(of: name), from: name, to: nil)
  }

  /// Renames a file and replaces any other of the new name, atomically even across a power loss.
  public mutating func rename(_ name: String, to newName: String) throws(FileError) {
    directory.change(try inode(of: name), from: name, to: newName)
  }

  /// Reads up to `count` bytes; fewer at the end of the file.
  public mutating func read(
    _ name: String, at offset: Int = 0, count: Int = .max
  ) throws(FileError) -> [UInt8] {
    precondition(offset >= 0 && count >= 0, "offsets and counts are not negative")
    guard let bytes = inodes[try inode(of: name)]?.read(at: offset, count: count) else {
      throw FileError(.unreadable, file: name)
    }
    usage.reads += 1
    usage.bytesRead += bytes.count
    return bytes
  }

  /// Writes into the page cache; a gap behind the end of the file reads as zeros.
  ///
  /// A partial write to an unreadable sector fails, because the rest of the sector has to be read.
  public mutating func write(_ bytes: [UInt8], to name: String, at offset: Int) throws(FileError) {
    precondition(offset >= 0, "offsets are not negative")
    guard self[try inode(of: name)].write(bytes, at: offset) else {
      throw FileError(.unreadable, file: name)
    }
    usage.bytesWritten += bytes.count
  }

  /// Cuts a file to a length, or extends it with zeros.
  public mutating func truncate(_ name: String, to size: Int) throws(FileError) {
    precondition(size >= 0, "lengths are not negative")
    self[try inode(of: name)].truncate(to: size)
  }

  /// Starts an fsync of the content and length that a file has now, but not of its name.
  ///
  /// `fileSynced` or `fileSyncFailed` answers with the ticket. A file has one sync under way at a
  /// time; calls that wait for it share the next one, its ticket and its one answer.
  public mutating func sync(_ name: String) throws(FileError) -> FileSync {
    let inode = try inode(of: name)
    let ticket = ticket(for: inode, named: name)
    self[inode].seal(for: ticket)
    return ticket
  }

  /// Starts an fsync of the directory: of every `create`, `remove` and `rename` so far.
  public mutating func syncDirectory() -> FileSync {
    let ticket = ticket(for: nil, named: "the directory")
    directory.seal(for: ticket)
    return ticket
  }

  subscript(inode: Int) -> StoredFile {
    get { inodes[inode] ?? StoredFile(sectorSize: sectorSize) }
    _modify { yield &inodes[inode, default: StoredFile(sectorSize: sectorSize)] }
  }

  private func inode(of name: String) throws(FileError) -> Int {
    guard let inode = directory.cached[name] else { throw FileError(.notFound, file: name) }
    return inode
  }

  private mutating func ticket(for inode: Int?, named name: String) -> FileSync {
    if let waiting = syncs.last(where: { $0.inode == inode && !$0.hasBegun }) {
      return waiting.ticket
    }
    usage.syncs += 1
    let ticket = FileSync(number: UInt32(usage.syncs))
    syncs.append(PendingSync(ticket: ticket, inode: inode, name: name))
    return ticket
  }
}

/// The ticket of one fsync; no two syncs of a disk have the same.
public struct FileSync: Hashable, Sendable {
  /// Its place among the syncs of the disk, from one.
  public let number: UInt32
}

/// Why an operation on a file failed.
public struct FileError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The ways to fail.
  public enum Kind: String, Hashable, Sendable {
    /// `ENOENT`.
    case notFound = "does not exist"
    /// `EIO`.
    case unreadable = "has an unreadable sector"
  }

  /// What went wrong.
  public let kind: Kind
  /// The name of the file.
  public let file: String

  init(_ kind: Kind, file: String) {
    (self.kind, self.file) = (kind, file)
  }

  /// The error in words.
  public var description: String { "\(file) \(kind.rawValue)" }
}

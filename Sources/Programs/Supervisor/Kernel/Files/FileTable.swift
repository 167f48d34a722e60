#if os(Linux)
import Determinism
import OrreryBase
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The simulated metadata, such as virtual inode numbers, of the real files that are not on a node's simulated disk.
///
/// It is the simulated kernel's only map keyed by real inodes, which change when a run is restored from a snapshot. The
/// map is rekeyed then, so whatever is stored in a `Record` stays with its file.
final class FileTable {
  final class Record {
    /// The virtual inode number that programs see; nil until a program has asked for it.
    fileprivate var number: Int?
    /// The file's virtual owner and times; nil until a call has changed the file.
    var attributes: FileAttributes?
    /// The number by which the supervisor identifies this file among the outputs that it captures, such as stdout and
    /// stderr; nil for other files.
    var output: Int?
    /// The owners that `F_SETOWN` has set, by access mode, since the two ends of a pipe have one inode.
    var owners: [Int32: FileOwner] = [:]
    /// The backlog that `listen` was given, if the file is a Unix socket.
    var backlog: Int32?
  }

  private var records: [Inode: Record] = [:]
  /// The records of the folders in the node's writable overlay, by path.
  ///
  /// They are kept by path because overlayfs gives a folder a new inode once it has left the kernel's cache.
  private var folders: [String: Record] = [:]
  /// The next virtual inode number; they begin far above those that a node's disk gives its files.
  private var nextNumber: Int = 1_000_000

  subscript(inode: Inode) -> Record? { records[inode] }

  /// The record of a file, which is made if there is none.
  func record(of inode: Inode) -> Record {
    if let known = records[inode] { return known }
    let new: Record = Record()
    records[inode] = new
    return new
  }

  /// Returns a file's virtual inode number; files are numbered in the order in which programs first see them.
  @discardableResult
  func number(of inode: Inode) -> Int {
    if let known = records[inode]?.number { return known }
    defer { nextNumber += 1 }
    record(of: inode).number = nextNumber
    return nextNumber
  }

  /// Returns the virtual inode number of a file that appears in a directory listing.
  ///
  /// A new one is a hash of the directory and the name, so that other entries do not shift it.
  func number(of inode: Inode, named name: [UInt8], in directory: Int) -> Int {
    if let known = records[inode]?.number { return known }
    var digest: Digest = Digest()
    for byte in name { digest.absorb(UInt64(directory), UInt64(byte)) }
    // JavaScript keeps 53 bits.
    let number: Int = 1 << 52 | Int(digest.value >> 12)
    record(of: inode).number = number
    return number
  }

  /// Links an overlayfs folder's current inode to the record that is kept for its path, since the inode may have
  /// changed.
  ///
  /// Call it before asking for the folder's virtual inode number.
  func recognize(_ status: stat, inLayerAt path: @autoclosure () -> String?) {
    guard status.isDirectory, records[status.inode]?.number == nil, let path = path() else {
      return
    }
    records[status.inode] = folders[path] ?? Record()
    folders[path] = records[status.inode]
  }

  /// Forgets the records of the folders at and below a path; call it after a rename, since another folder may now take
  /// the name.
  func forgetFolders(within path: String) {
    folders = folders.filter { !$0.key.isPath(within: path) }
  }

  /// Moves the records to the new inodes that their files have after a snapshot was restored.
  func follow(_ moves: [Inode: Inode]) { records.follow(moves) }
}
#endif

#if os(Linux)
import Determinism
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// What the simulated kernel keeps about real files outside the disk.
///
/// It is the kernel's only map from real inodes, which change in a branch of a snapshot. So whatever is stored in
/// a `Record` follows its file there.
final class FileTable {
  final class Record {
    /// The inode number that programs see, once one has asked.
    fileprivate var number: Int?
    /// Nil until a call has changed the file.
    var attributes: FileAttributes?
    /// The stream of the program's `Streams` that it is.
    var output: Int?
    /// By access mode, since the two ends of a pipe have one inode.
    var owners: [Int32: FileOwner] = [:]
    /// What `listen` was given for a Unix socket.
    var backlog: Int32?
  }

  private var records: [Inode: Record] = [:]
  /// The folders of the layer by their paths: an overlay gives a folder a new inode once it has left the cache.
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

  /// Files are numbered in the order of sight.
  @discardableResult
  func number(of inode: Inode) -> Int {
    if let known = records[inode]?.number { return known }
    defer { nextNumber += 1 }
    record(of: inode).number = nextNumber
    return nextNumber
  }

  /// A file that is first seen in a listing is numbered by its place, so that no sibling moves another's number.
  func number(of inode: Inode, named name: [UInt8], in directory: Int) -> Int {
    if let known = records[inode]?.number { return known }
    var digest: Digest = Digest()
    for byte in name { digest.absorb(UInt64(directory), UInt64(byte)) }
    // JavaScript keeps 53 bits.
    let number: Int = 1 << 52 | Int(digest.value >> 12)
    record(of: inode).number = number
    return number
  }

  /// Call before a file is numbered, so that a folder of the layer gets the record that its path had.
  func recognize(_ status: stat, inLayerAt path: @autoclosure () -> String?) {
    guard status.isDirectory, records[status.inode]?.number == nil, let path = path() else {
      return
    }
    records[status.inode] = folders[path] ?? Record()
    folders[path] = records[status.inode]
  }

  /// Call after a rename, since another folder may now take the name.
  func forgetFolders(within path: String) {
    folders = folders.filter { !$0.key.isPath(within: path) }
  }

  /// Follows files to the inodes that they have in a branch.
  func follow(_ moves: [Inode: Inode]) { records.follow(moves) }
}
#endif

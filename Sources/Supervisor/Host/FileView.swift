#if os(Linux) && arch(x86_64)
import Determinism
import OrreryPlatform

/// The file system as the processes of a real server see it, in their mount namespace.
final class FileView {
  private let root: Descriptor?
  private let layout: NodeLayout
  /// The inode numbers that it has given to files outside the node's directory.
  private var numbers: [Inode: Int] = [:]
  /// The last real inode of each folder of the layer that was seen.
  private var folders: [String: Inode] = [:]
  private var nextNumber: Int = 1_000_000

  convenience init(of process: pid_t, layout: NodeLayout) {
    self.init(root: "/proc/\(process)/root", layout: layout)
  }

  init(root path: String, layout: NodeLayout) {
    self.layout = layout
    root = Descriptor.open(path, flags: Self.pathOnly)
  }

  /// `O_PATH`.
  static let pathOnly: Int32 = 0x20_0000

  /// Files are numbered in the order of sight.
  func number(of inode: Inode) -> Int {
    if let known = numbers[inode] { return known }
    defer { nextNumber += 1 }
    numbers[inode] = nextNumber
    return nextNumber
  }

  /// A file that is first seen in a listing is numbered by its place, so that no sibling moves another's number.
  func number(of inode: Inode, named name: [UInt8], in directory: Int) -> Int {
    if let known = numbers[inode] { return known }
    var digest = Digest()
    for byte in name { digest.absorb(UInt64(directory), UInt64(byte)) }
    // JavaScript keeps 53 bits.
    let number: Int = 1 << 52 | Int(digest.value >> 12)
    numbers[inode] = number
    return number
  }

  /// Call before a file is numbered: an overlay gives a folder a new inode whenever it has left the kernel's cache.
  func recognize(_ status: stat, at path: @autoclosure () -> String?) {
    guard status.isDirectory, numbers[status.inode] == nil, let found = path().flatMap(open),
      let real = found.path, layout.isInLayer(real)
    else { return }
    numbers[status.inode] = folders.updateValue(status.inode, forKey: real).flatMap { numbers[$0] }
  }

  /// Follows files to the inodes that they have in a branch.
  func follow(_ moves: [Inode: Inode]) {
    numbers.follow(moves)
    folders = folders.mapValues { moves[$0] ?? $0 }
  }

  /// Call after a rename, since another folder may now take the name.
  func forgetFolders(within path: String) {
    folders = folders.filter { !$0.key.isPath(within: path) }
  }

  /// A path made absolute, from a directory's descriptor or else the working directory.
  func whole(_ path: String, in folder: Int32 = AT_FDCWD, for thread: TracedThread) -> String {
    guard !path.hasPrefix("/") else { return path }
    let link: String = "/proc/\(thread.identifier)/" + (folder == AT_FDCWD ? "cwd" : "fd/\(folder)")
    return (FileTree.link(at: link) ?? "") + (path.isEmpty ? "" : "/\(path)")
  }

  /// The absolute path that a call names; nil if it cannot be read.
  func whole(_ path: PathArgument, for thread: TracedThread) -> String? {
    thread.string(at: path.text).map { whole($0, in: path.folder, for: thread) }
  }

  /// A descriptor that only names the file at a path.
  func open(_ path: String) -> Descriptor? {
    let number: Int = openNumber(path, resolving: 0)
    return number < 0 ? nil : Descriptor(owning: Int32(number))
  }

  /// The result of `openat2` in the node's root, with further `RESOLVE_` flags.
  func openNumber(_ path: String, resolving flags: Int) -> Int {
    let resolveInRoot: Int = 0x10
    let how: [Int] = [Int(Self.pathOnly | O_CLOEXEC), 0, resolveInRoot | flags]
    return FileName.bytes(of: path).withUnsafeBytes { path in
      how.withUnsafeBytes { how in
        var result: Int
        // A rename anywhere on the machine can make the walk over ".." fail.
        repeat {
          result = Kernel.openBeneath(
            Int(root?.number ?? -1), Int(bitPattern: path.baseAddress),
            Int(bitPattern: how.baseAddress), 24)
        } while result == -Int(EAGAIN)
        return result
      }
    }
  }

  /// A path with all links but its last part resolved; nil if its folder is missing, or it ends in dots.
  func resolved(_ path: String) -> String? {
    var parts: [Substring] = path.split(separator: "/")
    guard let last = parts.popLast(), last != ".", last != "..",
      let parent = open("/" + parts.joined(separator: "/")),
      let folder = parent.path
    else { return nil }
    return "\(folder == "/" ? "" : folder)/\(last)"
  }

  /// What the disk calls a path; nil if it is outside.
  func name(of path: String) -> String? { resolved(path).flatMap(layout.name) }

  func name(ofDescriptor number: Int, in thread: pid_t) -> String? {
    FileTree.link(at: "/proc/\(thread)/fd/\(number)").flatMap(layout.name)
  }
}
#endif

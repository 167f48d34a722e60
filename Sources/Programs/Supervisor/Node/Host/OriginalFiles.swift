#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The files that a node was given at its start, with which its files are compared to find what it has changed.
final class OriginalFiles {
  /// The least size at which equal contents are taken for a copy; smaller files may be equal by chance.
  private static let leastCopy: Int = 16

  /// The node's paths that were given files at its start, each with the real path that they came from.
  ///
  /// A container image is listed under the empty path.
  private let sources: [(path: String, real: String)]
  /// The real paths of the user's files, by size.
  private lazy var bySize: [Int: [String]] = sources.reduce(into: [:]) { index, source in
    if !source.path.isEmpty { Self.add(source.real, to: &index) }
  }

  init(_ sources: [(path: String, real: String)]) {
    self.sources = sources.map { ($0.path, MachineLinks.resolved(MachinePath.absolute($0.real))) }
  }

  /// Whether the file that a node sees at `path`, and that the real machine has at `real`, is unchanged since the
  /// node's start.
  func isUnchanged(_ path: String, at real: String) -> Bool {
    guard let status = FileTree.status(of: real) else { return false }
    return sources.contains { source in
      guard source.path.isEmpty || path.isPath(within: source.path) else { return false }
      let original: String = source.real + path.dropFirst(source.path.count)
      guard let old = FileTree.status(of: original), old.st_mode & S_IFMT == status.st_mode & S_IFMT
      else { return false }
      guard status.isRegular else { return FileTree.link(at: original) == FileTree.link(at: real) }
      // Credentials may be renewed during a run, and the copy then differs without the node's doing.
      let isRenewed: Bool =
        (old.st_ctim.tv_sec, old.st_ctim.tv_nsec) > (status.st_ctim.tv_sec, status.st_ctim.tv_nsec)
      return isRenewed && !source.path.isEmpty || Self.isEqual(real, to: original)
    }
  }

  /// The real path of the file that the node was given at `path`; nil if it was given none there.
  func original(of path: String) -> String? {
    sources.lazy.filter { $0.path.isEmpty || path.isPath(within: $0.path) }
      .map { $0.real + path.dropFirst($0.path.count) }.first { FileTree.status(of: $0) != nil }
  }

  /// The size of a file if another one begins with all of its contents, and otherwise zero.
  static func size(of original: String, ifItBegins real: String) -> Int {
    guard let old = Descriptor.open(original, flags: O_RDONLY | O_NOFOLLOW | O_NONBLOCK),
      old.status.isRegular,
      let new = Descriptor.open(real, flags: O_RDONLY), begins(new, with: old)
    else { return 0 }
    return old.status.st_size
  }

  /// Whether a real file has the contents of one that the user gave the node, which has then moved or copied it.
  func isCopy(_ real: String, size: Int) -> Bool {
    size >= Self.leastCopy && bySize[size]?.contains { Self.isEqual(real, to: $0) } == true
  }

  private static func add(_ real: String, to index: inout [Int: [String]]) {
    guard let status = FileTree.status(of: real) else { return }
    if status.isRegular { index[status.st_size, default: []].append(real) }
    guard status.isDirectory else { return }
    for name in FileTree.names(in: real) where !NodeFiles.leftOut.contains(name) {
      add("\(real)/\(name)", to: &index)
    }
  }

  private static func isEqual(_ path: String, to other: String) -> Bool {
    guard let left = Descriptor.open(path, flags: O_RDONLY),
      let right = Descriptor.open(other, flags: O_RDONLY),
      left.status.st_size == right.status.st_size
    else { return false }
    return begins(left, with: right)
  }

  private static func begins(_ file: Descriptor, with head: Descriptor) -> Bool {
    let chunk: Int = 1 << 16
    for offset in stride(from: 0, to: head.status.st_size, by: chunk) {
      let theirs: [UInt8] = head.bytes(at: offset, count: chunk)
      let ours: [UInt8] = file.bytes(at: offset, count: theirs.count)
      guard ours.count == theirs.count, memcmp(ours, theirs, ours.count) == 0 else { return false }
    }
    return true
  }
}
#endif

#if os(Linux)
import Determinism
import OrreryLinux
import OrreryPlatform

/// The resolution of an absolute path that may lead through a node's `/proc` or `/sys`.
struct ProcWalk {
  /// An entry of `/proc` or `/sys`, with its path after links are resolved.
  struct ResolvedEntry {
    let path: String
    let entry: ProcEntry

    /// The entry's inode number, which is a hash of its path.
    var inode: Int { 1 << 40 | Int(Digest(of: Array(path.utf8)).value >> 24) }
    var isOfProc: Bool { path.utf8.starts(with: "/proc".utf8) }
    /// The ID of the process or thread that the entry describes; nil for an entry about the whole node.
    var subject: pid_t? { path.split(separator: "/").dropFirst().first.flatMap { pid_t($0) } }

    /// The entries that a listing of this folder returns; nil unless it is a folder.
    var entries: [DirectoryFile.Entry]? {
      guard case .folder(let list, _) = entry else { return nil }
      let parent: String = "/" + FileTree.folder(of: path).dropFirst()
      let all: [(name: String, resolved: ResolvedEntry)] =
        [(".", self), ("..", ResolvedEntry(path: parent, entry: entry))]
        + list().map { ($0, ResolvedEntry(path: "\(path)/\($0)", entry: $1)) }
      return all.map { (Array($0.utf8), $1.inode, UInt8($1.entry.mode >> 12)) }
    }
  }

  enum End {
    case found(ResolvedEntry)
    /// The path leads out of `/proc` and `/sys` to a real file.
    ///
    /// If it ends at the descriptor link of a simulated socket, `socket` is that socket's inode number.
    case outside(socket: Int?)
    case missing(path: String)
    case belowFile
  }

  /// The entries of `/proc` and `/sys` that the resolution has passed, in order.
  private(set) var steps: [ResolvedEntry] = []
  private(set) var end: End = .outside(socket: nil)

  /// Resolves an absolute path from a root that has only `proc` and `sys`.
  ///
  /// A link at the end is followed if `follows` is set or a slash comes after it.
  init(_ path: String, from root: ProcEntry, follows: Bool) {
    end = walk(path, from: root, follows: follows)
  }

  private mutating func walk(_ path: String, from root: ProcEntry, follows: Bool) -> End {
    let parts = { (path: String) in path.split(separator: "/").reversed().map(String.init) }
    var ahead: [String] = (path.hasSuffix("/") ? ["."] : []) + parts(path)
    // The folders that it is in; nil for a real one.
    var trail: [ResolvedEntry?] = []
    while let name = ahead.popLast() {
      let folder: ResolvedEntry? = trail.last ?? ResolvedEntry(path: "", entry: root)
      guard folder?.entry.isFolder != false else { return .belowFile }
      if name == ".." { _ = trail.popLast() }
      if name == ".." || name == "." { continue }
      guard let folder, let entry = folder.entry[name] else {
        if let folder, !trail.isEmpty {
          return .missing(path: "\(folder.path)/\(name)")
        }
        trail.append(nil)
        continue
      }
      let resolved = ResolvedEntry(path: "\(folder.path)/\(name)", entry: entry)
      steps.append(resolved)
      switch entry {
      case .link(let target) where follows || !ahead.isEmpty: ahead += parts(target)
      case .magicLink(_, _, let socket) where follows || !ahead.isEmpty:
        return .outside(socket: ahead.isEmpty ? socket : nil)
      default: trail.append(resolved)
      }
    }
    guard let last = trail.last, let resolved = last else { return .outside(socket: nil) }
    return .found(resolved)
  }
}
#endif

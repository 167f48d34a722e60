#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// The file system as the processes of a real server see it, in their mount namespace.
final class FileView {
  private let root: Descriptor?
  let folders: KnownFolders

  convenience init(of process: pid_t, layout: NodeLayout) {
    self.init(root: "/proc/\(process)/root", layout: layout)
  }

  init(root path: String, layout: NodeLayout) {
    root = Descriptor.open(path, flags: Linux.pathOnly)
    folders = KnownFolders(below: root, layout: layout)
  }

  /// Makes a thread's path absolute, starting from a directory's descriptor or else from its working directory.
  func whole(_ path: String, in folder: Int32 = AT_FDCWD, for thread: TracedThread) -> String {
    guard !path.hasPrefix("/") else { return path }
    let link: String = "/proc/\(thread.identifier)/" + (folder == AT_FDCWD ? "cwd" : "fd/\(folder)")
    return (FileTree.link(at: link) ?? "") + (path.isEmpty ? "" : "/\(path)")
  }

  /// Opens a path of the node with `O_PATH`, which gives a descriptor that only names the file.
  func open(_ path: String) -> Descriptor? {
    let number: Int = openNumber(path, resolving: 0)
    return number < 0 ? nil : Descriptor(owning: Int32(number))
  }

  /// Opens a path within the node's root by `openat2` with further `RESOLVE_` flags; returns the descriptor or a
  /// negated errno.
  func openNumber(_ path: String, resolving flags: Int) -> Int {
    root?.openAsRoot(path, resolving: flags) ?? -Int(EBADF)
  }

  /// Opens the regular file at a path for reading; nil if there is none.
  func reading(_ path: String) -> Descriptor? {
    guard let handle = open(path), handle.status.isRegular else { return nil }
    defer { withExtendedLifetime(handle) {} }
    return Descriptor.open("/proc/self/fd/\(handle.number)", flags: O_RDONLY)
  }

  /// The names of the entries in the folder at a path, in order.
  func names(in path: String) -> [String] {
    guard let handle = open(path) else { return [] }
    defer { withExtendedLifetime(handle) {} }
    return FileTree.names(in: "/proc/self/fd/\(handle.number)")
  }

  /// The `lstat` of a path on the node; nil if nothing is there.
  ///
  /// The folders in the path must not be symbolic links.
  func status(of path: String) -> stat? {
    var status: stat = stat()
    return fstatat(root?.number ?? -1, FileName.bytes(of: "." + path), &status, AT_SYMLINK_NOFOLLOW)
      == 0 ? status : nil
  }
}

/// Resolves paths through the magic links of `/proc`, such as `/dev/stderr`, which only their own process can follow.
extension FileView {
  private static let mostLinks: Int = 40

  /// Whether resolving a path, as far as it exists, meets a symbolic link.
  func passesLink(_ path: String) -> Bool {
    let resolveNoLinks: Int = 0x04
    let number: Int = openNumber(path, resolving: resolveNoLinks)
    if number >= 0 { close(Int32(number)) }
    return number == -Int(ELOOP)
  }

  /// Resolves the symbolic links and dots in an absolute path; nil if it leads to a pipe or a deleted file.
  ///
  /// `passing` is given each link on the way.
  func resolve(
    _ path: String, follows: Bool, in call: CallContext, passing: ((String) -> Void)? = nil
  ) -> String? {
    let isOfProc: Bool = path.isPath(within: "/proc")
    if !isOfProc, Self.isCanonical(path), !passesLink(path) { return path }
    let follows: Bool = follows || path.hasSuffix("/")
    if !isOfProc, follows, passing == nil, let found = open(path)?.path { return found }
    var done: [Substring] = []
    var links: Int = 0
    var ahead: [Substring] = path.split(separator: "/").reversed()
    while let name = ahead.popLast() {
      if name == ".." { _ = done.popLast() }
      guard name != ".", name != ".." else { continue }
      done.append(name)
      guard follows || !ahead.isEmpty, let target = target(of: done, in: call) else { continue }
      links += 1
      passing?("/" + done.joined(separator: "/"))
      let isNamed: Bool = target.hasPrefix("/") && !target.hasSuffix(" (deleted)")
      guard links <= Self.mostLinks, done[0] != "proc" || isNamed else { return nil }
      done.removeLast(target.hasPrefix("/") ? done.count : 1)
      ahead += target.split(separator: "/").reversed()
    }
    return "/" + done.joined(separator: "/")
  }

  /// Whether no part of a path is empty or begins with a dot.
  private static func isCanonical(_ path: String) -> Bool {
    let slash: UInt8 = UInt8(ascii: "/")
    return path.utf8.last != slash
      && !zip(path.utf8, path.utf8.dropFirst()).contains {
        $0 == slash && ($1 == slash || $1 == UInt8(ascii: "."))
      }
  }

  /// The target of the symbolic link at the absolute path with these components; nil if it is not a link.
  ///
  /// The folders in the path must not be symbolic links.
  private func target(of parts: [Substring], in call: CallContext) -> String? {
    guard parts[0] == "proc" else {
      return open("/" + parts.dropLast().joined(separator: "/")).flatMap { folder in
        withExtendedLifetime(folder) {
          FileTree.link(
            at: "/proc/self/fd/\(folder.number)/\(parts[parts.count - 1])")
        }
      }
    }
    let inner: ArraySlice<Substring> = parts.dropFirst(parts.dropFirst(2).first == "task" ? 4 : 2)
    guard [["cwd"], ["root"], ["exe"]].contains(inner) || inner.count == 2 && inner.first == "fd",
      let owner = ["self", "thread-self"].contains(parts[1])
        ? call.thread : pid_t(parts[1]).flatMap(call.kernel.table.thread(named:))
    else { return nil }
    return FileTree.link(at: "/proc/\(owner.identifier)/" + inner.joined(separator: "/"))
  }
}

extension TracedThread {
  /// The path by which the supervisor reaches a file that this thread sees at `path`, if the folders in it are no
  /// links.
  func real(_ path: String) -> String { "/proc/\(identifier)/root\(path)" }
}
#endif

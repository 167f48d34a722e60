#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Remembers where the folders in a program's paths lead, so that one `lstat` by the supervisor tells all about a path.
///
/// A runtime that loads its libraries looks up thousands of names in a few folders. If the supervisor is sure to find
/// what the program's own call would, it can answer a `stat` at once, which spares the stop at the call's end.
///
/// So a folder is known only if the program may search it and all folders on the way, and if only the program's own
/// calls change it; those call `forget`. Nothing about a file is remembered, nor that a name is missing.
final class KnownFolders {
  /// What a path names, without following a symbolic link at its end.
  struct Lookup {
    /// The path without symbolic links and dots.
    let resolved: String
    /// Nil if Linux would fail with `ENOENT`.
    let status: stat?

    var isLink: Bool { (status?.st_mode ?? 0) & S_IFMT == S_IFLNK }
  }

  private struct Folder {
    /// The path without symbolic links and dots, which is empty for the root.
    let resolved: String
    /// Nil if the folder is missing.
    let mode: mode_t?
    /// How many symbolic links the path passes.
    var links: Int
  }

  /// The most links in a known path; it is far below the 40 at which Linux fails with `ELOOP`.
  private static let mostLinks: Int = 8
  /// The most bytes in a known path, which bounds the recursion over its folders.
  private static let longestPath: Int = 512

  private let root: Descriptor?
  private let layout: NodeLayout
  /// The existing folders, by the paths that the program has used for them.
  private var folders: [String: Folder] = [:]
  /// The resolved paths of the folders and links on the way to those.
  private var passed: Set<String> = []
  private var isAbandoned: Bool = false

  init(below root: Descriptor?, layout: NodeLayout) {
    self.root = root
    self.layout = layout
  }

  /// Looks up an absolute path; nil if only the program's own call can tell what it names.
  func lookUp(_ path: String) -> Lookup? {
    guard !isAbandoned, Self.isPlain(path), case let (above, name) = Self.split(path),
      !["", ".", ".."].contains(name), let folder = folder(at: above, linksLeft: Self.mostLinks)
    else { return nil }
    return lookUp(name, in: folder)
  }

  /// Forgets all that depends on an entry; call it when a call that may remove, replace or close it has been decided.
  func forget(_ location: Location) {
    guard !folders.isEmpty, let path = location.resolved, path == "/" || passed.contains(path)
    else { return }
    folders.removeAll()
    passed.removeAll()
  }

  /// Ends all lookups, because a process may come to see another tree of files than the supervisor does.
  func abandon() { isAbandoned = true }

  private func lookUp(_ name: String, in folder: Folder) -> Lookup? {
    let path: String = folder.resolved + "/" + name
    guard folder.mode != nil else { return Lookup(resolved: path, status: nil) }
    var status: stat = stat()
    guard fstatat(root?.number ?? -1, "." + path, &status, AT_SYMLINK_NOFOLLOW) == 0 else {
      return errno == ENOENT ? Lookup(resolved: path, status: nil) : nil
    }
    return Lookup(resolved: path, status: status)
  }

  private func folder(at path: String, linksLeft: Int) -> Folder? {
    guard let found = folders[path] ?? walk(to: path, linksLeft: linksLeft) else { return nil }
    return found.links <= linksLeft ? found : nil
  }

  private func walk(to path: String, linksLeft: Int) -> Folder? {
    let found: Folder?
    if path.isEmpty {
      found = root.flatMap { Self.folder(at: "", with: $0.status, links: 0) }
    } else {
      let (above, name): (String, String) = Self.split(path)
      found = folder(at: above, linksLeft: linksLeft).flatMap {
        enter(name, of: $0, linksLeft: linksLeft - $0.links)
      }
    }
    if found?.mode != nil { folders[path] = found }
    return found
  }

  private func enter(_ name: String, of parent: Folder, linksLeft: Int) -> Folder? {
    let going = { (path: String, links: Int) -> Folder? in
      var found: Folder? = self.folder(at: path, linksLeft: linksLeft - links)
      found?.links += parent.links + links
      return found
    }
    if ["", ".", ".."].contains(name) {
      guard parent.mode != nil else { return nil }
      return name == ".." ? going(Self.split(parent.resolved).above, 0) : parent
    }
    guard isOnlyOfProgram(parent.resolved + "/" + name), let entry = lookUp(name, in: parent) else {
      return nil
    }
    guard let status = entry.status else {
      return Folder(resolved: entry.resolved, mode: nil, links: parent.links)
    }
    passed.insert(entry.resolved)
    guard entry.isLink else {
      return Self.folder(at: entry.resolved, with: status, links: parent.links)
    }
    // Whether a link in a sticky folder may be followed depends on its owner and on the machine.
    guard linksLeft > 0, (parent.mode ?? 0) & S_ISVTX == 0, let root,
      let target = FileTree.link(at: "/proc/self/fd/\(root.number)\(entry.resolved)"),
      case let path = target.hasPrefix("/") ? target : parent.resolved + "/" + target,
      Self.isPlain(path)
    else { return nil }
    return going(path, 1)
  }

  /// Whether nothing but the program's calls changes a resolved path: no fault, no other node and not Orrery.
  private func isOnlyOfProgram(_ path: String) -> Bool {
    layout.isInLayer(path)
      || path.isPath(within: "/tmp") && !layout.disk.contains(where: path.isPath)
  }

  /// Nil unless the file is a folder that the program, which has the supervisor's real user, may search without a
  /// capability.
  private static func folder(at path: String, with status: stat, links: Int) -> Folder? {
    let needed: mode_t = status.st_uid == geteuid() ? S_IXUSR : S_IXGRP | S_IXOTH
    guard status.isDirectory, status.st_mode & needed == needed else { return nil }
    return Folder(resolved: path, mode: status.st_mode, links: links)
  }

  /// Whether a path is absolute, short and in ASCII; other strings may be equal although their bytes differ.
  private static func isPlain(_ path: String) -> Bool {
    path.utf8.first == UInt8(ascii: "/") && path.utf8.count <= longestPath
      && path.utf8.allSatisfy { $0 < 0x80 }
  }

  private static func split(_ path: String) -> (above: String, name: String) {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return ("", "") }
    return (String(path[..<slash]), String(path[path.utf8.index(after: slash)...]))
  }
}
#endif

#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// A snapshot's copy of a tree of files, which is restored in place since the frozen processes have it mounted.
///
/// A file that a run has removed comes back with another inode; `moves` tells which.
struct FrozenFolder {
  private struct Entry {
    let path: String
    let status: stat
    let link: String?
    /// The entry's inode as programs see it; nil for an overlay's whiteout.
    var inode: Inode?
    var contents: FrozenContents?
    var attributes: ExtendedAttributes?

    var kind: mode_t { status.st_mode & S_IFMT }
  }

  private let root: String
  /// The real folder whose entries the snapshot saves: an overlay mount's upper directory, or else the root of the
  /// saved tree itself.
  private let upper: String
  private var entries: [Entry] = []

  init(_ root: String, upper: String? = nil, within budget: inout SnapshotBudget)
    throws(SnapshotObstacle)
  {
    (self.root, self.upper) = (root, upper ?? root)
    for var entry in try walk() {
      entry.inode = FileTree.status(of: root + entry.path)?.inode
      entry.attributes = ExtendedAttributes(at: self.upper + entry.path)
      if entry.status.isRegular, OwnerMark(of: entry.status) == nil {
        entry.contents = try FrozenContents(of: file(at: entry.path), within: &budget)
      }
      entries.append(entry)
    }
  }

  /// The inode and the real path of each regular file in the tree.
  var files: [(Inode, String)] {
    entries.filter { $0.contents != nil }.compactMap { entry in
      entry.inode.map { ($0, root + entry.path) }
    }
  }

  /// For each entry, the inode that it had when the snapshot was taken and the one that it has now.
  var moves: [(Inode, Inode)] {
    entries.compactMap { entry in
      guard let old = entry.inode, let new = FileTree.status(of: root + entry.path) else {
        return nil
      }
      return (old, new.inode)
    }
  }

  func restore() throws(SnapshotObstacle) {
    let kept: Set<String> = try removeNewEntries()
    var names: [Inode: String] = [:]
    for entry in entries where kept.contains(entry.path) { names[entry.status.inode] = entry.path }
    for entry in entries {
      if !kept.contains(entry.path) {
        try make(entry, linkedTo: names.updateValue(entry.path, forKey: entry.status.inode))
      }
      try entry.contents?.restore(into: file(at: entry.path))
    }
    for entry in entries.reversed() {
      let now: stat = try SnapshotObstacle.need(FileTree.status(of: upper + entry.path), "lstat")
      let (path, time) = (FileName.bytes(of: root + entry.path), entry.status.st_mtim)
      if now.st_mode != entry.status.st_mode { chmod(path, entry.status.st_mode) }
      try SnapshotObstacle.unless(
        ExtendedAttributes(at: upper + entry.path) == entry.attributes,
        "a run has changed its private copy of \(entry.path.dropFirst(2)), which cannot be restored"
      )
      guard (now.st_mtim.tv_sec, now.st_mtim.tv_nsec) != (time.tv_sec, time.tv_nsec) else {
        continue
      }
      utimensat(AT_FDCWD, path, [entry.status.st_atim, time], AT_SYMLINK_NOFOLLOW)
    }
  }

  /// Removes the entries that were created or replaced since the snapshot, and returns the paths of the others.
  private func removeNewEntries() throws(SnapshotObstacle) -> Set<String> {
    let saved: [String: Entry] = Dictionary(entries.map { ($0.path, $0) }) { first, _ in first }
    var kept: Set<String> = []
    for entry in try walk().reversed() {
      if let old = saved[entry.path], old.kind == entry.kind, old.link == entry.link,
        old.status.isDirectory || old.status.inode == entry.status.inode
      {
        kept.insert(entry.path)
        continue
      }
      // What an overlay has copied up stays, or leaves a whiteout.
      remove(FileName.bytes(of: root + entry.path))
      try SnapshotObstacle.unless(
        FileTree.status(of: upper + entry.path) == nil,
        "a run has changed its private copy of \(entry.path.dropFirst(2)), which cannot be restored"
      )
    }
    return kept
  }

  private func make(_ entry: Entry, linkedTo other: String?) throws(SnapshotObstacle) {
    let path: [CChar] = FileName.bytes(of: root + entry.path)
    let result: Int32 =
      if let other {
        link(FileName.bytes(of: root + other), path)
      } else if let target = entry.link {
        symlink(FileName.bytes(of: target), path)
      } else {
        entry.status.isDirectory ? mkdir(path, 0o700) : mknod(path, entry.kind | 0o600, 0)
      }
    guard result == 0 else {
      throw SnapshotObstacle("making \(entry.path.dropFirst(2))", code: errno)
    }
  }

  private func file(at path: String) throws(SnapshotObstacle) -> Descriptor {
    try SnapshotObstacle.need(
      Descriptor.open(root + path, flags: Linux.pathOnly | O_NOFOLLOW), "opening a file")
  }

  /// Lists the tree's entries, each folder before its contents; what is mounted in the tree is left out.
  private func walk() throws(SnapshotObstacle) -> [Entry] {
    var (found, paths): ([Entry], [String]) = ([], ["/."])
    let top: Descriptor = try SnapshotObstacle.need(
      Descriptor.open(upper, flags: Linux.pathOnly), "opening a folder")
    // Only a tmpfs has mounts in it, and on overlayfs the device of a file need not be that of its folder.
    let device: dev_t? = upper.hasPrefix("/proc/") ? top.status.st_dev : nil
    while let path = paths.popLast() {
      let status: stat = try SnapshotObstacle.need(FileTree.status(of: upper + path), "lstat")
      guard device ?? status.st_dev == status.st_dev else { continue }
      let isLink: Bool = status.st_mode & S_IFMT == S_IFLNK
      found.append(
        Entry(path: path, status: status, link: isLink ? FileTree.link(at: upper + path) : nil))
      guard status.isDirectory else { continue }
      try SnapshotObstacle.unless(
        status.st_mode & 0o500 == 0o500, "the folder \(path.dropFirst(2)) is unreadable")
      paths += FileTree.names(in: upper + path).map { "\(path)/\($0)" }
    }
    return found
  }
}

#endif

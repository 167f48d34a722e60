#if os(Linux)
import OrreryBase
package import OrreryLinux
package import OrreryPlatform

/// Which real files a disk has.
extension NodeDisk {
  /// The real path of a name.
  package func real(_ name: String) -> String {
    name.utf8.first == UInt8(ascii: "/") ? volumes.root + name : "\(root)/\(name)"
  }

  /// All names, those of its folders too.
  package var entries: [(path: String, status: stat)] {
    if let upper { return adoptedEntries(listedIn: upper) }
    return (["."] + volumes.paths).flatMap { (folder: String) -> [(path: String, status: stat)] in
      let prefix: String = folder == "." ? "" : folder + "/"
      return [(folder, FileTree.status(of: real(folder)) ?? stat())]
        + FileTree.entries(of: real(folder)).map { (prefix + $0.path, $0.status) }
    }
  }

  /// Makes the table agree with the directory.
  package func survey() {
    let (known, entries): ([Inode: DataFile], [(path: String, status: stat)]) = (files, entries)
    files = [:]
    orphans = [:]
    used = 0
    for (path, status) in entries where self[status] == nil {
      let file: DataFile =
        known[status.inode] ?? makeFile(path, size: status.isRegular ? status.st_size : 0)
      file.name = path
      file.takesRoom = true
      file.hasName = true
      files[status.inode] = file
      used += file.blocks.bytes
    }
  }

  /// Follows files to the inodes that they have in a branch of a snapshot.
  package func follow(_ moves: [Inode: Inode]) {
    files.follow(moves)
    orphans.follow(moves)
  }

  /// Takes in a file of a layer, with its present contents as synced.
  package func adopt(_ path: String) {
    precondition(upper != nil, "any other disk has all of its files")
    // The overlay copies a file of the image when that is opened for writing, which may change its inode.
    guard
      let status = Descriptor.open(real(path), flags: O_WRONLY | O_NOFOLLOW | O_NONBLOCK)?.status,
      status.isRegular, self[status] == nil
    else { return }
    let file: DataFile = makeFile(path, size: status.st_size)
    files[status.inode] = file
    used += file.blocks.bytes
  }

  private func adoptedEntries(listedIn upper: String) -> [(path: String, status: stat)] {
    guard !files.isEmpty else { return [] }
    return FileTree.entries(of: upper).compactMap { path, listed in
      guard listed.isRegular, !real("/" + path).isPath(within: aside),
        let status = FileTree.status(of: real("/" + path)), files[status.inode] != nil
      else { return nil }
      return ("/" + path, status)
    }
  }
}
#endif

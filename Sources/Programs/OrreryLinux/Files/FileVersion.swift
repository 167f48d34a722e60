package import OrreryPlatform

/// Tells the versions of a file on the user's machine apart without reading it.
package struct FileVersion {
  /// The inode number, size and ctime, of which every write, replacement or change of mode alters at least one.
  package let text: String
  /// When the file was last changed, in seconds since 1970; unlike the modification time, no program can set it.
  package let time: Double

  package init(_ status: stat) {
    #if os(Linux)
    let changed: timespec = status.st_ctim
    #else
    let changed: timespec = status.st_ctimespec
    #endif
    text = "\(status.st_ino):\(status.st_size):\(changed.tv_sec).\(changed.tv_nsec)"
    time = Double(changed.tv_sec) + Double(changed.tv_nsec) / 1e9
  }

  /// Finds the version of the file or symbolic link at a path; nil if there is none.
  package init?(at path: String) {
    guard let status = FileTree.status(of: path) else { return nil }
    self.init(status)
  }
}

import OrreryPlatform

/// The regular file in a tree that was modified last.
package struct NewestFile {
  /// The time of its modification, in seconds since 1970.
  package private(set) var seconds: Int = .min
  package private(set) var path: String = ""

  private let ignored: [String]
  private let limit: Int

  /// Searches a tree without following links; nil if it has no file that was modified before `limit`.
  ///
  /// The folders with one of the `ignored` names are left out, at any depth.
  package init?(in folder: String, ignoring ignored: [String], before limit: Int) {
    (self.ignored, self.limit) = (ignored, limit)
    var pending: [String] = [folder]
    while let next = pending.popLast() { pending += examine(next) }
    guard !path.isEmpty else { return nil }
  }

  /// Notes the newest file directly in a folder, and returns the folders in it.
  ///
  /// A tree may have hundreds of thousands of files, so their names do not become strings.
  private mutating func examine(_ folder: String) -> [String] {
    guard let directory = opendir(FileName.bytes(of: folder)) else { return [] }
    defer { closedir(directory) }
    let nameOffset: Int = MemoryLayout<dirent>.offset(of: \.d_name) ?? 0
    var (folders, status): ([String], stat) = ([], stat())
    while let entry = readdir(directory) {
      let name: UnsafePointer<CChar> = (UnsafeRawPointer(entry) + nameOffset)
        .assumingMemoryBound(to: CChar.self)
      guard fstatat(dirfd(directory), name, &status, AT_SYMLINK_NOFOLLOW) == 0 else { continue }
      let modified: Int = Self.modified(status)
      if status.st_mode & S_IFMT == S_IFDIR {
        let text: String = Self.text(of: name)
        if text != ".", text != "..", !ignored.contains(text) {
          folders.append("\(folder)/\(text)")
        }
      } else if status.st_mode & S_IFMT == S_IFREG, modified > seconds, modified < limit {
        (seconds, path) = (modified, "\(folder)/\(Self.text(of: name))")
      }
    }
    return folders
  }

  private static func text(of name: UnsafePointer<CChar>) -> String {
    FileName.text(of: UnsafeRawBufferPointer(start: name, count: strlen(name)))
  }

  private static func modified(_ status: stat) -> Int {
    #if os(Linux)
    status.st_mtim.tv_sec
    #else
    status.st_mtimespec.tv_sec
    #endif
  }
}

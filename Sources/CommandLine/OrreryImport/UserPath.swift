import OrreryPlatform

/// Tests and normalizes the file paths that come from the user's command line or from files such as `compose.yaml`.
enum UserPath {
  /// Whether a path exists and is no folder; pipes and devices count as files.
  static func isFile(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: path) && !isFolder(path)
  }

  static func isFolder(_ path: String) -> Bool {
    var status: stat = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }

  /// Returns a path with a leading slash and without `.`, `..` or doubled slashes; it follows no links.
  static func normalized(_ path: String) -> String {
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }
}

extension String {
  /// The last component of this path.
  var fileName: String { String(split(separator: "/").last ?? "") }
  /// This path up to and including its last slash; empty if it has no slash.
  var folderPrefix: String { lastIndex(of: "/").map { String(self[...$0]) } ?? "" }
}

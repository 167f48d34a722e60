/// Tests the file paths that come from the user's command line or from files such as `compose.yaml`.
package enum UserPath {
  /// Whether a path exists and is no folder; pipes and devices count as files.
  package static func isFile(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: path) && !isFolder(path)
  }

  package static func isFolder(_ path: String) -> Bool {
    var status: stat = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
  }
}

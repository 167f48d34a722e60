import OrreryPlatform

/// Paths of the user's machine, as this process resolves them.
package enum MachinePath {
  /// The absolute path of a program: relative to the current directory if it has a slash, else on `PATH`.
  package static func path(ofProgram word: String) -> String? {
    guard !word.contains("/") else { return isFile(word) ? absolute(word) : nil }
    let folders = getenv("PATH").map { String(cString: $0) }?.split(separator: ":") ?? []
    return folders.map { "\($0)/\(word)" }.first(where: isProgram).map(absolute)
  }

  package static func isProgram(_ path: String) -> Bool { isFile(path) && access(path, X_OK) == 0 }

  package static func isFile(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
  }

  /// For the modules that may not import the platform.
  package static func isFolder(_ path: String) -> Bool { UserPath.isFolder(path) }

  /// Makes a path absolute without resolving symbolic links, since a virtual environment's Python finds its packages by
  /// the name that it was given.
  package static func absolute(_ path: String) -> String {
    guard !path.hasPrefix("/"), let directory = getcwd(nil, 0) else { return path }
    defer { free(directory) }
    return "\(String(cString: directory))/\(path.trimmingPrefix("./"))"
  }
}

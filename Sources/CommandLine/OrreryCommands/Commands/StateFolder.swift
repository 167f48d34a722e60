import OrreryPlatform

/// The folder `.orrery`, in which commands keep logs, scenarios and builds that do not belong in a repository.
enum StateFolder {
  private static let name: Substring = ".orrery"

  /// Gives the folder a `.gitignore` that ignores all of it, if a relative path leads into it.
  ///
  /// An existing file stays as the user has edited it.
  static func hideFromGit(ifItHolds path: String) {
    let first: Substring? = path.split(separator: "/").dropLast().first { $0 != "." }
    guard first == name, !path.hasPrefix("/") else { return }
    let file: Int32 = open("\(name)/.gitignore", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o666)
    guard file >= 0 else { return }
    _ = RawOutput.write(Array("*\n".utf8), to: file)
    close(file)
  }
}

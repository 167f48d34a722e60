import OrreryPlatform

/// The folder from which CI services resolve the paths in reports.
struct RepositoryRoot {
  private let current = FileManager.default.currentDirectoryPath
  private let names: [Substring]

  /// The nearest folder with `.git` or named by `GITHUB_WORKSPACE`, from the current one up; else the current.
  init() {
    let workspace = ProcessInfo.processInfo.environment["GITHUB_WORKSPACE"].map(Self.names)
    let all = Self.names(in: current)
    let folders = all.indices.reversed().map { Array(all[...$0]) }
    names =
      folders.first {
        $0 == workspace
          || FileManager.default.fileExists(atPath: "/\($0.joined(separator: "/"))/.git")
      } ?? all
  }

  /// A path as seen from there.
  func relative(_ path: String) -> String {
    var target = Self.names(in: path.hasPrefix("/") ? path : "\(current)/\(path)")
    // An absolute path may reach the repository through a link.
    if !target.starts(with: names), let resolved = realpath(path, nil) {
      target = Self.names(in: String(cString: resolved))
      free(resolved)
    }
    let common = zip(names, target).prefix { $0 == $1 }.count
    return (names[common...].map { _ in ".." } + target[common...]).joined(separator: "/")
  }

  private static func names(in path: String) -> [Substring] {
    path.split(separator: "/").reduce(into: []) { names, name in
      if name == ".." { _ = names.popLast() } else if name != "." { names.append(name) }
    }
  }
}

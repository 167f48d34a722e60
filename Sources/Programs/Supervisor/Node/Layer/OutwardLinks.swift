#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform
import Synchronization

/// The symbolic links that lead out of a scenario's folder, which need care since a node sees that folder at another
/// path.
struct OutwardLinks: Sendable {
  /// The links of each folder that has been searched, so that a process searches it only once.
  private static let known: Mutex<[String: OutwardLinks]> = Mutex([:])
  /// The most entries that are searched, nearest to the top first, since the folder may be a whole home directory.
  private static let mostEntries: Int = 10_000
  private static let skipped: [String] = [".git", ".build", ".orrery"]

  /// The relative links that lead out, by their paths in the folder, each with the absolute path that it stands for.
  private(set) var relative: [(path: String, target: String)] = []
  /// The entries of the machine's temporary folders, such as `/tmp/venv`, through which any of the links leads.
  private(set) var temporary: Set<String> = []

  static func of(_ folder: String) -> OutwardLinks {
    known.withLock { known in
      let links: OutwardLinks = known[folder] ?? OutwardLinks(in: MachineLinks.resolved(folder))
      known[folder] = links
      return links
    }
  }

  /// The entries of the machine's temporary folders into which the links along a path lead; a node would not see those
  /// otherwise.
  static func temporaryEntries(behind path: String) -> [String] {
    let (links, end) = MachineLinks.walk(path)
    return links.isEmpty ? [] : (links + [end]).compactMap(temporaryEntry)
  }

  private static func temporaryEntry(holding path: String) -> String? {
    NodeLayout.temporaryFolders.first { path.hasPrefix($0 + "/") }.map { folder in
      folder + "/" + path.dropFirst(folder.count + 1).prefix { $0 != "/" }
    }
  }

  /// Searches a folder for links that lead out, and also the folders to which they lead, whose links may lead on.
  private init(in root: String) {
    var (folders, next, count): ([String], Int, Int) = ([root], 0, 0)
    while next < folders.count, count < Self.mostEntries {
      let folder: String = folders[next]
      next += 1
      for name in FileTree.names(in: folder).prefix(Self.mostEntries) {
        let path: String = "\(folder)/\(name)"
        count += 1
        if FileTree.status(of: path)?.isDirectory == true {
          if !Self.skipped.contains(name) { folders.append(path) }
        } else if let end = note(linkAt: path, in: root), !folders.contains(where: end.isPath) {
          folders.append(end)
        }
      }
    }
  }

  /// Records the symbolic link at a path if it leads out of `root`, and returns its final target if that is to be
  /// searched too.
  private mutating func note(linkAt path: String, in root: String) -> String? {
    guard let text = FileTree.link(at: path) else { return nil }
    var target: String = text
    if !text.hasPrefix("/") {
      let parts: [Substring] = text.split(separator: "/").filter { $0 != "." }
      let steps: Int = parts.prefix { $0 == ".." }.count
      let start: String = (0...steps).reduce(path) { path, _ in FileTree.folder(of: path) }
      target = start + "/" + parts.dropFirst(steps).joined(separator: "/")
      if path.isPath(within: root) {
        guard !start.isPath(within: root) else { return nil }
        relative.append((String(path.dropFirst(root.count)), target))
      }
    }
    let (links, end) = MachineLinks.walk(target)
    temporary.formUnion((links + [end]).compactMap(Self.temporaryEntry))
    return ["/usr", "/proc", "/sys", "/dev"].contains(where: end.isPath) ? nil : end
  }
}
#endif

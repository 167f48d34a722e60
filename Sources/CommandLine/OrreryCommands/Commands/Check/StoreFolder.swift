import OrreryPlatform

/// The histories below a folder, which may hold the runs of Jepsen or Maelstrom as `store/TEST/TIME/`.
enum StoreFolder {
  /// What the folder of a run holds its history in, the best first.
  private static let stored = [
    "history.edn", "history.edn.gz", "test.jepsen", "history.txt", "history.txt.gz",
  ]
  /// The log of a run, which has the history too, among much else.
  private static let log = "jepsen.log"
  /// What a run holds beside its history.
  private static let others = ["results.edn", "node-logs", "net-journal"]
  /// Links to runs that are also there under their own names; a copy of a store may have resolved them.
  private static let aliases = ["latest", "current"]

  /// One file for each run, and every file outside of runs that is not hidden; sorted by path.
  static func histories(in folder: String) -> [String] { contents(of: folder).paths.sorted() }

  /// The name of the test whose run a file belongs to, if it lies in a store.
  static func testName(of path: String) -> String? {
    let parts = URL(fileURLWithPath: path).resolvingSymlinksInPath().pathComponents
    guard let file = parts.last, stored.contains(file) || file == log else { return nil }
    return parts.dropLast(2).last
  }

  /// The `test.jepsen` of the run that a history or a log belongs to, if it has one.
  static func storedTest(beside path: String) -> String? {
    let file = URL(fileURLWithPath: path).resolvingSymlinksInPath()
    guard stored.contains(file.lastPathComponent) || file.lastPathComponent == log else {
      return nil
    }
    let test = file.deletingLastPathComponent().appending(path: "test.jepsen").path
    return FileManager.default.fileExists(atPath: test) ? test : nil
  }

  private static func contents(of folder: String) -> (paths: [String], hasRuns: Bool) {
    // A folder that cannot be listed is left to the reader, who says so.
    guard let names = try? FileManager.default.contentsOfDirectory(atPath: folder) else {
      return ([folder], false)
    }
    if let name = stored.first(where: names.contains) { return (["\(folder)/\(name)"], true) }
    let visible = names.filter { $0.utf8.first != UInt8(ascii: ".") && !others.contains($0) }
    var paths: [String] = []
    var hasRuns = false
    for name in visible.filter({ !aliases.contains($0) }) + visible.filter(aliases.contains) {
      if hasRuns, aliases.contains(name) { continue }
      let entry = contents(ofEntry: "\(folder)/\(name)")
      paths += entry.paths
      hasRuns = hasRuns || entry.hasRuns
    }
    return !hasRuns && names.contains(log) ? (["\(folder)/\(log)"], true) : (paths, hasRuns)
  }

  /// Links to folders are not followed: they lead to what is listed anyway, or in circles.
  private static func contents(ofEntry path: String) -> (paths: [String], hasRuns: Bool) {
    var facts = stat()
    if lstat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFDIR { return contents(of: path) }
    return (stat(path, &facts) == 0 && facts.st_mode & S_IFMT != S_IFDIR ? [path] : [], false)
  }
}

import OrreryBase
import OrreryLinux

/// A file that a node has written outside its simulated disk and that may hold data, which no disk fault then reaches.
struct StrayData {
  /// The folders in which a file that a server writes without a sync is seldom data.
  private static let otherFolders: [String] = [
    "/etc", "/var/log", "/var/cache", "/var/tmp", "/tmp",
  ]
  private static let otherParts: [Substring] = [".cache", "__pycache__"]
  /// The folders below which a subfolder named `log` may well hold a write-ahead log, and so counts as data.
  private static let dataFolders: [String] = ["/var/lib", "/srv", "/data"]
  private static let otherEndings: [String] = [".pid", ".lock"]

  let path: String
  let isSynced: Bool

  /// Classifies a written file; nil if it was not synced and looks like a log, a setting or a cache.
  init?(at path: String, isSynced: Bool) {
    let parts: ArraySlice<Substring> = path.split(separator: "/").dropLast()
    let isLog: Bool =
      parts.contains { $0 == "log" || $0 == "logs" }
      && !Self.dataFolders.contains(where: path.isPath)
    let isOther: Bool =
      Self.otherFolders.contains(where: path.isPath)
      || Self.otherEndings.contains(where: path.hasSuffix)
      || isLog || parts.contains(where: Self.otherParts.contains)
    // PostgreSQL syncs the lock file of its socket, which in a container lies in the layer.
    let isPassing: Bool =
      path.isPath(within: "/run")
      || path.isPath(within: "/tmp") && Self.otherEndings.contains(where: path.hasSuffix)
    guard isSynced || !isOther, !isPassing else { return nil }
    (self.path, self.isSynced) = (path, isSynced)
  }

  /// The folder that the user should put on the simulated disk: that of a package below `/var`, or else the file's own.
  private var folder: String {
    let parts: ArraySlice<Substring> = path.split(separator: "/").dropLast()
    return "/" + (parts.first == "var" ? parts.prefix(3) : parts).joined(separator: "/")
  }

  /// The warning about this file and how to fix it, as words that follow the node's name.
  var doubt: String {
    let cure: String =
      NodeLayout().objection(toDisk: folder) == nil
      ? "add disk: [\"\(folder)\"] to its role" : "move it to a folder that its role's disk names"
    return "\(isSynced ? "synced" : "wrote") \(path), which no disk fault reaches; \(cure)"
  }
}

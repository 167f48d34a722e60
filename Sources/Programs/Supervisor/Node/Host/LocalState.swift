import OrreryLinux

/// The signs that a node's programs have ever given of owning state there.
package struct LocalState: Sendable {
  private static let claimEndings: [String] = [".pid", ".lock"]
  private static let systemFolders: [String] = ["/dev", "/proc", "/sys", "/orrery"]

  package internal(set) var hasSynced: Bool = false
  private(set) var hasLocked: Bool = false
  /// Whether there is a data file, a pid file or a Unix socket.
  var hasFiles: Bool = false
  /// Whether there is `StrayData` that no disk fault reaches.
  package internal(set) var hasStrayData: Bool = false

  package init() {}

  package var exists: Bool { hasSynced || hasLocked || hasFiles }

  mutating func note(writingTo path: String?) {
    guard !hasFiles, let path, !Self.systemFolders.contains(where: path.isPath) else { return }
    hasFiles =
      Self.claimEndings.contains(where: path.hasSuffix)
      || !path.hasSuffix(".log") && StrayData(at: path, isSynced: false) != nil
  }

  /// Some loggers lock their file.
  mutating func note(locking path: @autoclosure () -> String) {
    if !hasLocked, !path().hasSuffix(".log") { hasLocked = true }
  }
}

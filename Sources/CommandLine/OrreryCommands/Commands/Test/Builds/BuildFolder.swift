import Terminal
import Determinism
import OrreryLinux
import OrreryPlatform

/// Where the test programs of one command are kept; the path depends only on the command, since a run sees it.
struct BuildFolder {
  /// The folder of all builds, as a run sees it from its workspace.
  static let seenRoot: String = ".orrery/test/builds"
  private static var root: String { StateFolder.path(seenAs: seenRoot) }
  private static let mostKept: Int = 4

  /// The folder as a run sees it from its workspace.
  let path: String
  /// A folder of this process, which is gone after the build.
  let scratch: String
  /// What is put here becomes the contents of `path`.
  var draft: String { scratch + "/draft" }

  init(of words: [String], named runner: String) throws(CommandFailure) {
    // A checksum would give away a short password.
    let named: [String] = words.map { word in
      CommandSecrets.current.held(in: [word]).isEmpty ? word : CommandSecrets.current.scripted(word)
    }
    let digest: Digest = Digest(of: Array(named.joined(separator: "\0").utf8))
    path = "\(Self.seenRoot)/\(runner)-\(digest.description.prefix(8))"
    scratch = "\(Self.root)/scratch-\(getpid())"
    try OutputFile.write("*\n", to: Self.root + "/.gitignore")
    FileTree.remove(scratch)
    guard mkdir(scratch, 0o700) == 0, mkdir(draft, 0o755) == 0 else { throw Self.failure(scratch) }
    Self.hold(scratch)
  }

  /// An unchanged build stays in place, since a campaign in another terminal may be using it.
  func publish() throws(CommandFailure) {
    let path: String = StateFolder.path(seenAs: path)
    if !FileManager.default.contentsEqual(atPath: draft, andPath: path) {
      FileTree.remove(path)
      guard rename(draft, path) == 0 else { throw Self.failure(path) }
    }
    Self.hold(path)
    Self.removeOldBuilds()
  }

  static func failure(_ path: String) -> CommandFailure {
    CommandFailure(
      "\(Program.name): cannot write \(path): \(SystemMessage.text(of: errno))\n",
      code: .outputFailure)
  }

  /// Keeps other processes from removing a folder, until this one ends.
  private static func hold(_ folder: String) { flock(open(folder, O_RDONLY | O_CLOEXEC), LOCK_SH) }

  private static func removeOldBuilds() {
    let names: [String] = FileTree.names(in: root)
    let builds: [(seconds: Int, nanoseconds: Int, name: String)] =
      names.filter { !$0.hasPrefix("scratch-") && $0 != ".gitignore" }.map { name in
        let made: timespec = FileTree.modificationTime(of: "\(root)/\(name)") ?? timespec()
        return (made.tv_sec, made.tv_nsec, name)
      }
    let kept: [String] = builds.sorted { $0 > $1 }.prefix(mostKept).map(\.name) + [".gitignore"]
    for name in names where !kept.contains(name) {
      let folder: Int32 = open("\(root)/\(name)", O_RDONLY | O_CLOEXEC)
      if flock(folder, LOCK_EX | LOCK_NB) == 0 { FileTree.remove("\(root)/\(name)") }
      close(folder)
    }
  }
}

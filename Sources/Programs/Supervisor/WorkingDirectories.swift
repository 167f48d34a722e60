import OrreryLinux
import OrreryPlatform
import Synchronization

/// A temporary directory with one subdirectory for each node of a run, which is removed when this object is released.
///
/// The creating process holds a lock on it, so that directories left by killed processes can be recognized and removed
/// later.
package final class WorkingDirectories {
  private static let prefix: String = "orrery-nodes-"
  private static var parent: String { UserEnvironment.temporaryFolder }
  private static let isSwept: Bool = {
    removeAbandoned()
    return true
  }()
  private static let own: Mutex<[String]> = Mutex([])

  private let root: String
  private let lock: Descriptor
  /// The process that created the directory; only that one removes it, and not a fork.
  private let owner: pid_t = getpid()

  /// Creates the directory.
  ///
  /// Its name always has the same length, which keeps the memory layout of programs the same in every run.
  package init() throws(ProgramFailure) {
    precondition(Self.isSwept)
    while true {
      var name = Array(
        "\(Self.parent)/\(Self.prefix)\(String(repeating: "X", count: 6))".utf8CString)
      let made = name.withUnsafeMutableBufferPointer { name in
        name.baseAddress.flatMap { mkdtemp($0) }.map { String(cString: $0) }
      }
      guard let made else { throw .notStarted(call: "mkdtemp", code: errno) }
      let number = open(made, O_RDONLY | O_CLOEXEC)
      guard number >= 0 || errno == ENOENT else { throw .notStarted(call: "open", code: errno) }
      let descriptor = Descriptor(owning: number)
      flock(number, LOCK_EX)
      // Another process may have taken it for abandoned before it was locked.
      guard access(made, F_OK) == 0 else { continue }
      (root, lock) = (made, descriptor)
      Self.own.withLock { $0.append(made) }
      return
    }
  }

  deinit {
    if owner == getpid() { FileTree.remove(root) }
    Self.own.withLock { [root] in $0.removeAll { $0 == root } }
  }

  /// The path of a node's directory, which is empty at first.
  package func directory(of node: String) -> String {
    mkdir("\(root)/\(node)", 0o700)
    return "\(root)/\(node)"
  }

  /// Removes this process's remaining directories, and those that killed processes have left; call it before exit.
  package static func removeAll() {
    for path in own.withLock({ $0 }) { FileTree.remove(path) }
    removeAbandoned()
  }

  private static func removeAbandoned() {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: parent)) ?? []
    for name in names where name.hasPrefix(prefix) && name.count == prefix.count + 6 {
      let path = "\(parent)/\(name)"
      let lock = Descriptor(owning: open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC))
      guard flock(lock.number, LOCK_EX | LOCK_NB) == 0, lock.status.st_uid == getuid() else {
        continue
      }
      withExtendedLifetime(lock) { FileTree.remove(path) }
    }
  }
}

import Terminal
import OrreryPlatform
import Synchronization

/// Warns of each deprecated file once for a command, however often and in however many processes it is read.
enum DeprecationWarnings {
  /// Tells child processes, which read the files of their parent again, that it has warned.
  private static let variable = "ORRERY_DEPRECATIONS_SHOWN"
  /// Initialised by the first `show`, before that sets the variable.
  private static let hasParentWarned = getenv(variable) != nil
  private static let paths = Mutex<Set<String>>([])

  static func show(_ warning: String, about path: String) {
    guard !hasParentWarned, paths.withLock({ $0.insert(path).inserted }) else { return }
    setenv(variable, "1", 1)
    StandardError.write(warning + "\n")
  }
}

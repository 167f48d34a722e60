import Synchronization

/// The commands that this process may start; none at first, so that a file cannot start one by itself.
package enum AllowedCommands {
  private static let commands: Mutex<[[String]]> = Mutex([])

  /// The commands, in the order in which they were allowed.
  package static var all: [[String]] { commands.withLock { $0 } }

  /// Allows a program with exactly these arguments.
  package static func add(_ command: [String]) {
    commands.withLock { if !$0.contains(command) { $0.append(command) } }
  }
}

import Synchronization

/// The allowlist of external commands that Orrery may start.
///
/// It is empty at first, so that a scenario file cannot start a command by itself.
package enum AllowedCommands {
  private static let commands: Mutex<[[String]]> = Mutex([])

  /// The commands, in the order in which they were allowed.
  package static var all: [[String]] { commands.withLock { $0 } }

  /// Allows a program with exactly these arguments.
  package static func add(_ command: [String]) {
    commands.withLock { if !$0.contains(command) { $0.append(command) } }
  }
}

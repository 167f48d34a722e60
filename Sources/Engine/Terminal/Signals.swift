import OrreryPlatform

/// How a process listens to signals.
package enum Signals {
  /// Lets a handler have a signal, even if the parent process has blocked it.
  ///
  /// Interrupted system calls are not restarted, so that a waiting `read` or `poll` returns at once.
  package static func handle(
    _ number: Int32, by handler: @escaping @convention(c) (Int32) -> Void
  ) {
    OwnProcess.handle(signal: number, by: handler)
  }
}

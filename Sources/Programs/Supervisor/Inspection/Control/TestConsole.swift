/// When a debugger inside a test program may use this process's stdin and stderr.
package enum TestConsole: String, CaseIterable, Sendable {
  case breakpoints
  /// At breakpoints too.
  case failures
}

/// The occasions on which a debugger inside a test program may use Orrery's stdin and stderr.
package enum TestConsole: String, CaseIterable, Sendable {
  case breakpoints
  /// The debugger may use Orrery's stdin and stderr when a test fails, as well as at breakpoints.
  case failures
}

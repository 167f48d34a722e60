/// The occasions on which a debugger inside a test program may use Orrery's stdin and stderr.
package enum TestConsole: String, CaseIterable, Sendable {
  case breakpoints
  /// The debugger may do so at failures of tests, and at breakpoints too.
  case failures
}

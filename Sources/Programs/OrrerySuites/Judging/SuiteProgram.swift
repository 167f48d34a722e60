/// A test program that has ended, as far as its verdict depends on more than its tests.
package struct SuiteProgram {
  /// The name of its node.
  let name: String
  let command: [String]
  /// Nil if it did not exit by itself.
  let exitCode: Int32?
  /// Whether it runs in the user's folder, as under `orrery test`.
  let hasWorkspace: Bool
  /// Whether Orrery has set the variables that make runners name their tests.
  let hasRunnerVariables: Bool

  package init(
    named name: String, command: [String], exitCode: Int32?, hasWorkspace: Bool,
    hasRunnerVariables: Bool
  ) {
    (self.name, self.command, self.exitCode) = (name, command, exitCode)
    (self.hasWorkspace, self.hasRunnerVariables) = (hasWorkspace, hasRunnerVariables)
  }

  var isSuccess: Bool { exitCode == 0 }
}

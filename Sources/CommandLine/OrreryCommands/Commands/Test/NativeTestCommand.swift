import OrreryLinux
import OrreryRunners

/// The command that runs the tests on the user's machine, with the options and variables that they have in a run.
struct NativeTestCommand {
  /// The user's command, with the options that make its runner name every test.
  let words: [String]
  /// The variables of `--with` and of the runners; those of servers name `localhost`, which natively is the user's own.
  let environment: EnvironmentChange

  /// `given` has the variables of `--with`.
  init(words: [String], with given: EnvironmentChange) {
    let ofRunners: [String] = RunnerVariable.assignments(of: RunnerCommands.variables) {
      given.value(of: $0) ?? StoredVariables.value(of: $0)
    }
    (self.words, environment) = (words, given.followed(by: EnvironmentChange(setting: ofRunners)))
  }
}

extension EnvironmentChange {
  /// Returns the value that a variable of the user's shell has after the change.
  func value(of name: String) -> String? {
    value(of: name, inheriting: UserEnvironment.value(of: name))
  }
}

import OrreryLinux
import OrreryRunners

/// The command that runs the tests on the user's machine, and makes their runner name every test.
struct NativeTestCommand {
  /// The user's command, with the options that make its runner name every test.
  let words: [String]
  /// The variables of the runners.
  ///
  /// Those of `--with` are left out: they name servers on `localhost`, which natively may be the user's real ones.
  let environment: EnvironmentChange

  init(words: [String]) {
    let ofRunners: [String] = RunnerVariable.assignments(of: RunnerCommands.variables) {
      UserEnvironment.value(of: $0) ?? StoredVariables.value(of: $0)
    }
    (self.words, environment) = (words, EnvironmentChange(setting: ofRunners))
  }
}

extension EnvironmentChange {
  /// Returns the value that a variable of the user's shell has after the change.
  func value(of name: String) -> String? {
    value(of: name, inheriting: UserEnvironment.value(of: name))
  }
}

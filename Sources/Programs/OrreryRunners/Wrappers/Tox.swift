/// tox, which hides from its commands every variable that is not named in `pass_env`.
enum Tox {
  /// The keys of tox's setting that passes variables to all test environments: in an INI file, in `tox.toml` and in
  /// `pyproject.toml`.
  ///
  /// Older releases would drop a user's `passenv` in favour of an added `pass_env`, but not the other way round.
  private static let settings: [String] = [
    "testenv.passenv", "env_run_base.pass_env", "tool.tox.env_run_base.pass_env",
  ]

  /// The environment variables that make tox 4 and tox 3 pass the given variables on to the commands that they run.
  static func variables(passing others: [RunnerVariable]) -> [RunnerVariable] {
    let names: [String] = others.map(\.name)
    guard !names.isEmpty else { return [] }
    let overrides: [String] = settings.map { "\($0)+=" + names.joined(separator: ",") }
    return [
      RunnerVariable(name: "TOX_OVERRIDE", value: overrides.joined(separator: ";"), separator: ";"),
      RunnerVariable(name: "TOX_TESTENV_PASSENV", value: names.joined(separator: " ")),
    ]
  }
}

import OrreryBase

/// A command, divided into its wrappers and the command that they run.
package struct WrappedCommand: Equatable, Sendable {
  /// The wrappers, the outermost first.
  package let wrappers: [CommandWrapper]
  /// The command that remains without wrappers such as `env CI=1` or `uv run`.
  ///
  /// For `uv run -m pytest` it begins with `python`, so that its test runner is recognised.
  package let inner: [String]
  /// Whether `python` was put before the unwrapped command because the original only implies it, as `uv run -m` does.
  private let impliesPython: Bool

  package init(_ command: [String]) {
    var (found, rest): ([CommandWrapper], [String]) = ([], command)
    while let wrapper = CommandWrapper(startOf: rest) {
      found.append(wrapper)
      rest.removeFirst(wrapper.words.count)
    }
    wrappers = found
    impliesPython = found.last?.kind == .uv && ["-m", "--module"].contains(rest[0])
    inner = impliesPython ? ["python", "-m"] + rest.dropFirst() : rest
  }

  /// The combined change that wrappers such as `env CI=1` make to the environment variables.
  ///
  /// It is nil if a wrapper does more than change variables or set limits, so that a build would have to run under it.
  package var environment: EnvironmentChange? {
    var all: EnvironmentChange = EnvironmentChange()
    for wrapper in wrappers where wrapper.kind != .limit {
      guard case .environment(let change) = wrapper.kind else { return nil }
      all = all.followed(by: change)
    }
    return all
  }

  /// Returns the command without wrappers such as `env`, with the options that make its test runner name every test.
  ///
  /// `scripts` returns the text of a script in `package.json`, given its name.
  package func innerNamingEveryTest(scripts: (String) -> String?) -> [String] {
    let named: [String] = innerNamingEveryTestInAnyFolder(scripts: scripts)
    let leavesFolder: Bool = wrappers.contains {
      $0.words.hasOption(["-C", "--dir", "--directory", "-w", "--workspace", "-F", "--filter"])
    }
    // A listener's path is relative to the folder in which the command starts.
    return leavesFolder && Listener.isLoaded(by: named) ? inner : named
  }

  private func innerNamingEveryTestInAnyFolder(scripts: (String) -> String?) -> [String] {
    if let script = PackageScript(inner) { return script.namingEveryTest(scripts: scripts) }
    if ["make", "gmake"].contains(inner.first?.fileName) { return innerOfMake }
    let named: [String] = RunnerCommands.namingEveryTest(in: inner)
    return impliesPython && named.starts(with: ["python", "-m"]) ? Array(named.dropFirst()) : named
  }

  /// The unwrapped `make` command, with arguments added that restore the variables through which Orrery passes options
  /// to test runners.
  ///
  /// A user's argument `NAME=value` overrides the environment, so it is repeated with Orrery's value joined to it.
  private var innerOfMake: [String] {
    let change: EnvironmentChange = EnvironmentChange(setting: inner.filter { $0.contains("=") })
    let lost: [RunnerVariable] = RunnerCommands.variables.filter { change.decides($0.name) }
    return inner + RunnerVariable.assignments(of: lost) { change.value(of: $0, inheriting: nil) }
  }
}

extension RunnerVariable {
  /// Returns one `NAME=value` for each distinct name among the variables, with Orrery's values joined to the user's.
  ///
  /// `own` looks up the user's value of a variable by its name.
  package static func assignments(of variables: [RunnerVariable], own: (String) -> String?)
    -> [String]
  {
    var names: [String] = []
    for variable in variables where !names.contains(variable.name) { names.append(variable.name) }
    return names.map { name in
      let value: String? = variables.filter { $0.name == name }.reversed()
        .reduce(own(name)) { $1.value(adding: $0) }
      return "\(name)=\(value ?? "")"
    }
  }
}

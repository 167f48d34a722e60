/// A command, divided into its wrappers and the command that they run.
package struct WrappedCommand: Equatable, Sendable {
  /// The wrappers, the outermost first.
  package let wrappers: [CommandWrapper]
  /// The words after the wrappers; for `uv run -m pytest` they begin with `python`, so that runners recognise them.
  package let inner: [String]
  /// Whether `inner` begins with a `python` that the command does not spell out.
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

  /// What the wrappers do to the variables; nil if one of them does more, so that a build would have to run behind it.
  package var environment: EnvironmentChange? {
    var all: EnvironmentChange = EnvironmentChange()
    for wrapper in wrappers where wrapper.kind != .limit {
      guard case .environment(let change) = wrapper.kind else { return nil }
      all = all.followed(by: change)
    }
    return all
  }

  /// Returns the words that follow the wrappers, with the options that make the runner name every test.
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
    if ["make", "gmake"].contains(inner.first?.programName) { return innerOfMake }
    let named: [String] = RunnerCommands.namingEveryTest(in: inner)
    return impliesPython && named.starts(with: ["python", "-m"]) ? Array(named.dropFirst()) : named
  }

  /// An argument `NAME=value` of `make` replaces that variable, so it gets the runners' value too.
  private var innerOfMake: [String] {
    let change: EnvironmentChange = EnvironmentChange(setting: inner.filter { $0.contains("=") })
    let lost: [RunnerVariable] = RunnerCommands.variables.filter { change.decides($0.name) }
    return inner + RunnerVariable.assignments(of: lost) { change.value(of: $0, inheriting: nil) }
  }
}

extension RunnerVariable {
  /// Returns `NAME=value` for each name among some variables, joined with the user's value, which `own` looks up.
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

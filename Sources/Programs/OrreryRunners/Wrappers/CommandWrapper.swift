import OrreryBase

/// The start of a command that only runs the rest of it, such as `env CI=1` or `uv run`.
package struct CommandWrapper: Equatable, Sendable {
  /// What a wrapper does before it runs the rest.
  package enum Kind: Equatable, Sendable {
    /// A wrapper that changes environment variables, as `env` does.
    case environment(EnvironmentChange)
    /// A wrapper that limits the time or the priority, as `timeout` and `nice` do, which is of no concern to a build.
    case limit
    /// The wrapper `uv run`, which installs the project's Python packages first.
    case uv
    /// A wrapper that finds the program among a project's packages, like `npx`, or measures its coverage, like `c8`.
    case launcher
  }

  /// How a wrapper is spelled.
  private struct Syntax {
    let kind: Kind
    /// The program's name, followed by its subcommand if it needs one.
    let head: [String]
    /// The options whose value is the next word.
    var valued: [String] = []
    /// The number of words between the options and the command, such as the duration of `timeout`.
    var operands: Int = 0
  }

  private static let uvOptions: [String] = """
    --extra --no-extra --group --no-group --only-group --no-editable-package --env-file -w --with
    --with-editable --with-requirements --package --python-platform --index --default-index -i
    --index-url --extra-index-url -f --find-links --index-strategy --keyring-provider -P
    --upgrade-package --upgrade-group --resolution --prerelease --prerelease-package --fork-strategy
    --exclude-newer --exclude-newer-package --no-sources-package --reinstall-package --link-mode -C
    --config-setting --config-settings-package --no-build-isolation-package --no-build-package
    --no-binary-package --cache-dir --refresh-package -p --python --python-preference --color
    --tls-ca-store --allow-insecure-host --directory --project --config-file
    """.split(whereSeparator: \.isWhitespace).map(String.init)
  private static let coverageOptions: [String] = [
    "-r", "--reporter", "-x", "--exclude", "-n", "--include",
  ]

  private static let syntaxes: [Syntax] = [
    Syntax(
      kind: .limit, head: ["timeout"], valued: ["-k", "--kill-after", "-s", "--signal"], operands: 1
    ),
    Syntax(kind: .limit, head: ["nice"], valued: ["-n", "--adjustment"]),
    Syntax(kind: .uv, head: ["uv", "run"], valued: uvOptions),
    Syntax(
      kind: .launcher, head: ["poetry", "run"], valued: ["-C", "--directory", "-P", "--project"]),
    Syntax(kind: .launcher, head: ["pipenv", "run"]),
    Syntax(kind: .launcher, head: ["bundle", "exec"], valued: ["--gemfile"]),
    Syntax(
      kind: .launcher, head: ["npx"],
      valued: ["-p", "--package", "-w", "--workspace", "-c", "--call"]),
    Syntax(kind: .launcher, head: ["pnpm", "exec"], valued: ["-C", "--dir", "-F", "--filter"]),
    Syntax(kind: .launcher, head: ["c8"], valued: coverageOptions),
    Syntax(kind: .launcher, head: ["nyc"], valued: coverageOptions),
  ]

  package let kind: Kind
  /// The wrapper's own words, after which the wrapped command begins.
  package let words: [String]

  /// Reads the wrapper at the start of a command; nil if there is none, or if no command follows it.
  init?(startOf command: [String]) {
    guard let program = command.first?.fileName else { return nil }
    if ["env", "cross-env"].contains(program) {
      guard let (change, end) = EnvironmentChange.reading(command), end < command.count else {
        return nil
      }
      (kind, words) = (.environment(change), Array(command[..<end]))
      return
    }
    let found: Syntax? = Self.syntaxes.first { $0.head[0] == program }
    guard let syntax = found, let end = Self.length(of: syntax, in: command) else { return nil }
    (kind, words) = (syntax.kind, Array(command[..<end]))
  }

  /// The wrapper's arguments, followed by assignments that restore any of `variables` that it would replace or remove.
  ///
  /// Those are the environment variables through which Orrery passes options to test runners.
  package func words(keeping variables: [RunnerVariable]) -> [String] {
    guard case .environment(let change) = kind else { return words }
    let lost: [RunnerVariable] = variables.filter { change.decides($0.name) }
    return words + RunnerVariable.assignments(of: lost) { change.value(of: $0, inheriting: nil) }
  }

  /// The number of words of a wrapper; options may stand before and after its subcommand.
  private static func length(of syntax: Syntax, in command: [String]) -> Int? {
    var (place, subcommands): (Int, ArraySlice<String>) = (1, syntax.head.dropFirst())
    while place < command.count {
      let word: String = command[place]
      // The options of `uv run` end at the module, and `-m pytest` needs its first word to be recognised.
      if syntax.kind == .uv, subcommands.isEmpty, ["-m", "--module"].contains(word) { break }
      if word.hasPrefix("-") {
        place += syntax.valued.contains(word) ? 2 : 1
        if word == "--" { break }
      } else if let expected = subcommands.popFirst() {
        guard word == expected else { return nil }
        place += 1
      } else {
        break
      }
    }
    let end: Int = place + syntax.operands
    return subcommands.isEmpty && end < command.count ? end : nil
  }
}

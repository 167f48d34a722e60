import OrreryBase
import OrreryImport
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import Terminal
import Text

/// What `orrery test` runs in place of the user's command, so that every test is named and nothing is built twice.
struct TestRunner {
  /// The two forms of a command whose builds and installations have been made.
  struct Prepared {
    /// The command that each run executes.
    let simulated: [String]
    /// The user's command for the control run, if the runs leave its build tool out; nil if that executes theirs.
    let building: [String]?
    /// Whether the runs execute a build, which an edit of its sources makes stale.
    let isBuilt: Bool
  }

  private let command: WrappedCommand
  /// The variables of `--with`, which builds get as runs do.
  private let environment: EnvironmentChange
  private let context: CommandContext

  init(of words: [String], with environment: EnvironmentChange, in context: CommandContext) {
    (command, self.environment, self.context) = (WrappedCommand(words), environment, context)
  }

  /// Whether the runner of the user's command can run a selection of its tests in some order.
  static func canSelect(in words: [String], under order: RunOrder) -> Bool {
    SuitePlan.canSelect(in: words, under: order)
      || SuitePlan.canSelect(in: namingEveryTest(words), under: order)
  }

  /// The user's command with the options that Orrery adds for its runner.
  static func namingEveryTest(_ words: [String]) -> [String] {
    let command: WrappedCommand = WrappedCommand(words)
    return command.wrappers.flatMap(\.words) + innerNamingEveryTest(of: command)
  }

  /// Builds and installs on the user's machine what the command needs.
  func prepare() throws(CommandFailure) -> Prepared {
    // The wrappers' words in a run, and those of them that an installation needs before it.
    var (wrappers, launchers): ([String], [String]) = ([], [])
    for wrapper in command.wrappers {
      var words: [String] = wrapper.words(keeping: RunnerCommands.variables)
      if wrapper.kind == .uv {
        words = try UVSync.wrapper(for: words, behind: launchers, with: environment, in: context)
      }
      wrappers += words
      if wrapper.kind != .limit { launchers += wrapper.kind == .uv ? words : wrapper.words }
    }
    var named: [String] = Self.innerNamingEveryTest(of: command)
    if ToxInstall.accepts(command.inner) {
      named = try ToxInstall.command(
        for: named, behind: launchers,
        with: environment, in: context)
    }
    named = wordsKeepingDefaultsOfMake() + named
    let built: [String]? = try built()
    let keepsTool: Bool = built?.contains(command.inner[0]) != false
    // `swift test` has no tests beyond its programs, and prints names that cannot be matched with those of the runs.
    let sharesCommand: Bool = keepsTool || command.inner[0].fileName == "swift"
    return Prepared(
      simulated: wrappers + (built ?? named), building: sharesCommand ? nil : wrappers + named,
      isBuilt: built != nil && built != command.inner)
  }

  /// The words that keep a makefile's defaults for the runners' variables, which may choose the tests.
  private func wordsKeepingDefaultsOfMake() -> [String] {
    let defaults: MakeDefaults = MakeDefaults(of: command.inner) { path in
      guard MachinePath.isFile(path) else { return nil }
      return FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) }
    }
    let change: EnvironmentChange = command.environment.map(environment.followed) ?? environment
    let (words, unset): ([String], [String]) = defaults.wrapper { change.value(of: $0) }
    for name in unset {
      NativeBuild.announce(
        "\(name) is left to the makefile, so tests may be cached or unnamed; set it to choose its value",
        in: context)
    }
    return words
  }

  /// Builds the tests, and returns the command that only runs them; nil if Orrery cannot build for this command.
  private func built() throws(CommandFailure) -> [String]? {
    guard let environment = command.environment.map(environment.followed) else { return nil }
    let words: [String] = command.inner
    let name: String = words[0].fileName
    if name == "go", let start = GoBuild.start(in: words) {
      return try GoBuild.command(for: words, from: start, with: environment, in: context)
    }
    if name == "cargo", let start = CargoBuild.start(in: words) {
      return try CargoBuild.command(for: words, from: start, with: environment, in: context)
    }
    if name == "swift", SwiftBuild.accepts(words) {
      return try SwiftBuild.command(for: words, with: environment, in: context)
    }
    if GradleCommand.runsTests(words) {
      return try GradleBuild.command(for: words, with: environment, in: context)
    }
    if ["mvn", "mvnw"].contains(name) {
      return try MavenBuild.command(for: words, with: environment, in: context)
    }
    return nil
  }

  private static func innerNamingEveryTest(of command: WrappedCommand) -> [String] {
    JestShuffle.marking(
      command.innerNamingEveryTest(scripts: NodePackages.script),
      version: NodePackages.versionOfJest)
  }
}

extension EnvironmentChange {
  /// Returns the value that a variable of the user's shell has after the change.
  func value(of name: String) -> String? {
    value(of: name, inheriting: UserEnvironment.value(of: name))
  }
}

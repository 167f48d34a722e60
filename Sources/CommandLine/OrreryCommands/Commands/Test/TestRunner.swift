import OrreryRunners
import Terminal

/// What `orrery test` runs in place of the command of a runner that it knows.
enum TestRunner {
  /// The command that each run executes: it names every test, and what it needs has been built.
  static func prepare(_ words: [String], in context: CommandContext) throws(CommandFailure)
    -> [String]
  {
    let names: [String] = words.map { String($0.split(separator: "/").last ?? "") }
    if names[0] == "go", let start = GoBuild.start(in: words) {
      return try GoBuild.command(for: words, from: start, in: context)
    }
    if names[0] == "cargo", let start = CargoBuild.start(in: words) {
      return try CargoBuild.command(for: words, from: start, in: context)
    }
    if ["mvn", "mvnw"].contains(names[0]) {
      return try MavenBuild.command(for: words, in: context)
    }
    return RunnerCommands.namingEveryTest(in: words)
  }
}

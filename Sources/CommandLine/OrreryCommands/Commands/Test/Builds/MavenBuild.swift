import OrreryRunners
import Terminal

/// `mvn test`, which compiles and resolves natively, so that a run needs only Surefire.
enum MavenBuild {
  /// Surefire fetches its provider only once it has a class to run, which -DskipTests would prevent.
  private static let noMethod: [String] = [
    "-Dtest=*#orreryRunsNoTest", "-DfailIfNoTests=false", "-Dsurefire.failIfNoSpecifiedTests=false",
  ]
  /// A module finds the classes of another only if that has passed the phase `compile`.
  private static let onlyTests: [String] = [
    "--offline", "--batch-mode", "-Dmaven.main.skip=true", "-Dmaven.resources.skip=true", "compile",
    "surefire:test",
  ]
  private static let laterPhases: [String] = [
    "package", "integration-test", "verify", "install", "deploy",
  ]
  private static let optionsWithValue: [String] = [
    "-P", "--activate-profiles", "-pl", "--projects", "-rf", "--resume-from", "-f", "--file", "-D",
    "--define",
  ]

  /// Goals of plugins, such as `surefire:test`, stay as they are.
  static func command(
    for words: [String], with environment: EnvironmentChange, in context: CommandContext
  ) throws(CommandFailure)
    -> [String]
  {
    let places: [Int] = words.indices.dropFirst().filter {
      !optionsWithValue.contains(words[$0 - 1])
    }
    if let place = places.first(where: { laterPhases.contains(words[$0]) }) {
      throw CommandFailure(
        "\(Program.name) test: mvn \(words[place]) would build in every run\n"
          + "  name the phase test; or build first, and name the goals that only test:\n"
          + "  mvn --offline failsafe:integration-test failsafe:verify\n", code: .usage)
    }
    guard places.contains(where: { words[$0] == "test" }) else { return words }
    NativeBuild.announce("building the tests with Maven", in: context)
    try NativeBuild.run(
      words.filter { !$0.hasPrefix("-Dtest=") } + ["--batch-mode"] + noMethod, with: environment
    ) {
      $0.hasPrefix("[INFO]")
    }
    let phases: [Int] = places.filter {
      ["clean", "compile", "test-compile", "test"].contains(words[$0])
    }
    return RunnerCommands.namingEveryTest(
      in: words.indices.filter { !phases.contains($0) }.map { words[$0] } + onlyTests)
  }
}

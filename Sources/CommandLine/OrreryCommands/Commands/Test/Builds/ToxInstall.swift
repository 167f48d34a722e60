import OrreryBase
import OrreryRunners
import Terminal

/// `tox`, which makes its environments and installs the package natively, since a run has no network.
enum ToxInstall {
  /// The subcommands and options with which tox runs no tests.
  private static let withoutTests: [String] = [
    "list", "l", "config", "c", "exec", "e", "devenv", "d", "depends", "de", "quickstart", "q",
    "schema", "man", "-h", "--help", "--version", "-l", "-a", "--listenvs", "--showconfig",
    "--notest",
  ]
  /// The options whose value may look like a subcommand.
  private static let optionsWithValue: [String] = ["-e", "-m", "-f", "-c", "--conf", "--workdir"]
  /// The options that would empty the environments again in every run.
  private static let recreations: [String] = ["-r", "--recreate"]

  /// Whether a command makes tox run tests.
  static func accepts(_ words: [String]) -> Bool {
    let name: String = words[0].fileName
    let isModule: Bool = name.hasPrefix("python") && words.dropFirst().starts(with: ["-m", "tox"])
    guard name == "tox" || isModule else { return false }
    let start: Int = isModule ? 3 : 1
    let runsNoTests: Bool = zip(words[(start - 1)...], words[start...].prefix { $0 != "--" })
      .contains { withoutTests.contains($1) && !optionsWithValue.contains($0) }
    return !runsNoTests
  }

  /// Installs, and returns the command that only runs the tests.
  static func command(
    for words: [String], behind launchers: [String],
    with environment: EnvironmentChange, in context: CommandContext
  ) throws(CommandFailure) -> [String] {
    let end: Int = words.firstIndex(of: "--") ?? words.count
    NativeBuild.announce("installing the environments with tox", in: context)
    try NativeBuild.run(launchers + words[..<end] + ["--notest"] + words[end...], with: environment)
    let kept: [String] = words[..<end].filter { !recreations.contains($0) }
    return kept + ["--skip-pkg-install"] + words[end...]
  }
}

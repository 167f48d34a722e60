import OrreryBase
import OrreryLinux
import OrreryRunners
import Terminal

/// `uv run`, which installs a project's packages natively, since a run has no network.
enum UVSync {
  /// The options that make uv fetch or install again, which once is enough for.
  private static let renewals: [String] = [
    "-U", "--upgrade", "--refresh", "--reinstall", "-n", "--no-cache",
  ]
  private static let renewalsWithValue: [String] = [
    "-P", "--upgrade-package", "--upgrade-group", "--refresh-package", "--reinstall-package",
  ]
  /// With these the command runs outside the project's environment, in one that uv fills from its cache.
  private static let isolations: [String] = ["--isolated", "--no-project", "-s", "--script"]

  /// Installs what the words of `uv run` ask for, and returns those words as a run needs them.
  static func wrapper(
    for words: [String], behind launchers: [String], with environment: EnvironmentChange,
    in context: CommandContext
  ) throws(CommandFailure) -> [String] {
    NativeBuild.announce("installing the packages with uv", in: context)
    try NativeBuild.run(
      launchers + words.filter { !["-s", "--script"].contains($0) } + ["python", "-c", ""],
      with: environment)
    let kept: [String] = zip([""] + words, words).filter { previous, word in
      !(renewals + renewalsWithValue).contains(String(word.prefix { $0 != "=" }))
        && !renewalsWithValue.contains(previous)
    }.map(\.1)
    let isIsolated: Bool = kept.contains(where: isolations.contains)
    // uv must be able to write to its cache, which a run cannot below /tmp.
    let cache: String? =
      environment.value(of: "UV_CACHE_DIR") ?? environment.value(of: "XDG_CACHE_HOME")
    let added: [String] =
      ["--offline"] + (isIsolated ? [] : ["--no-sync"])
      + (cache?.isPath(within: "/tmp") == true ? ["--no-cache"] : [])
    let end: Int = kept.count - (kept.last == "--" ? 1 : 0)
    return kept[..<end] + added.filter { !kept.contains($0) } + kept[end...]
  }
}

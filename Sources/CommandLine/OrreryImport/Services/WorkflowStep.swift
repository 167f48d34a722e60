import OrreryBase
import OrreryUserFiles

/// One of the `steps` of a GitHub Actions job, reduced to what decides the environment of the user's test command: its
/// `env` and its `run` script.
struct WorkflowStep {
  /// The step's `env`.
  let variables: [(key: String, value: YAMLNode)]
  /// The shell script under the step's `run` key; empty for a step that uses an action.
  let script: String

  /// The names of the environment variables that this GitHub Actions step sets for later steps, by writing them to
  /// `$GITHUB_ENV`.
  var exportedNames: [String] {
    script.split(separator: "\n").filter { $0.contains("GITHUB_ENV") }.compactMap { line in
      line.firstMatch(of: /(?:echo|printf) +["']?([A-Za-z_]\w*)(?:=|<<)/).map { String($0.1) }
    }
  }

  /// Returns the indices of the workflow steps whose scripts run the user's test command.
  ///
  /// If several steps run the same program, only those that share the most words with the command count, so that
  /// `go test` does not get the variables of `go build`.
  static func places(running command: [String], among steps: [WorkflowStep]) -> [Int] {
    let chosen: [Int] = commands(in: command).flatMap { (words: [String]) -> [Int] in
      let likenesses: [Int?] = steps.map { $0.likeness(to: words) }
      guard let best = likenesses.compactMap(\.self).max() else { return [] }
      return steps.indices.filter { likenesses[$0] == best }
    }
    return steps.indices.filter(chosen.contains)
  }

  /// Returns how many words of the user's test command occur in the closest command of this step's script; nil if the
  /// script does not run that program for a like purpose.
  private func likeness(to command: [String]) -> Int? {
    let program: String = command[0].fileName
    let rivals: [[String]] = Self.commands(inScript: script).filter { words in
      words.contains { $0.fileName == program && (program != "test" || $0.contains("/")) }
        && (command.dropFirst().first != "test" || words.contains("test"))
        && (command.contains("install") || !words.contains("install"))
    }
    return rivals.map { words in command.count(where: words.contains) }.max()
  }

  /// Unwraps a command line into the commands that it runs: those in the script of `sh -c '…'`, `pytest` for
  /// `python -m pytest`, or else the command itself.
  private static func commands(in command: [String]) -> [[String]] {
    guard command[0].fileName.wholeMatch(of: /(?:ba|da|z)?sh|python[\d.]*/) != nil,
      let start = command.indices.dropFirst().first(where: {
        !command[$0].hasPrefix("-") && !["-X", "-W", "-o"].contains(command[$0 - 1])
      })
    else { return [command] }
    let isScript: Bool = command[start - 1].hasPrefix("-") && command[start - 1].hasSuffix("c")
    return isScript ? commands(inScript: command[start]) : [Array(command[start...])]
  }

  /// Splits a shell script into commands, each a list of words.
  ///
  /// The split is rough, since the words are only compared with the user's test command and never run.
  private static func commands(inScript script: String) -> [[String]] {
    let lines: [Substring] = script.replacing("\\\n", with: " ").split { "\n;&|".contains($0) }
    return lines.map { line in
      line.split { $0.isWhitespace || "'\"()".contains($0) }.map(String.init)
        .drop { $0.contains("=") }.prefix { !$0.hasPrefix("#") }
    }.filter { !$0.isEmpty }.map(Array.init)
  }
}

/// A step of a GitHub workflow's job, as far as it decides which variables a test command gets.
struct WorkflowStep {
  /// The step's `env`.
  let variables: [(key: String, value: YAMLNode)]
  /// The text of its `run`; empty for a step that uses an action.
  let script: String

  /// The names of the variables that the step hands to later steps, by writing them to `$GITHUB_ENV`.
  var exportedNames: [String] {
    script.split(separator: "\n").filter { $0.contains("GITHUB_ENV") }.compactMap { line in
      line.firstMatch(of: /(?:echo|printf) +["']?([A-Za-z_]\w*)(?:=|<<)/).map { String($0.1) }
    }
  }

  /// Returns the places of the steps that run a test command.
  ///
  /// If several steps run its program, those count that have most of its words, so that `go test` does not get the
  /// variables of `go build`.
  static func places(running command: [String], among steps: [WorkflowStep]) -> [Int] {
    let chosen: [Int] = commands(in: command).flatMap { (words: [String]) -> [Int] in
      let likenesses: [Int?] = steps.map { $0.likeness(to: words) }
      guard let best = likenesses.compactMap(\.self).max() else { return [] }
      return steps.indices.filter { likenesses[$0] == best }
    }
    return steps.indices.filter(chosen.contains)
  }

  /// The most words that a command of the step shares with a test command; nil if none runs the same program.
  private func likeness(to command: [String]) -> Int? {
    let program: String = command[0].fileName
    let rivals: [[String]] = Self.commands(inScript: script).filter { words in
      words.contains { $0.fileName == program && (program != "test" || $0.contains("/")) }
        && (command.dropFirst().first != "test" || words.contains("test"))
        && (command.contains("install") || !words.contains("install"))
    }
    return rivals.map { words in command.count(where: words.contains) }.max()
  }

  /// What a test command runs: itself, or what it gives to a shell or to Python.
  private static func commands(in command: [String]) -> [[String]] {
    guard command[0].fileName.wholeMatch(of: /(?:ba|da|z)?sh|python[\d.]*/) != nil,
      let start = command.indices.dropFirst().first(where: {
        !command[$0].hasPrefix("-") && !["-X", "-W", "-o"].contains(command[$0 - 1])
      })
    else { return [command] }
    let isScript: Bool = command[start - 1].hasPrefix("-") && command[start - 1].hasSuffix("c")
    return isScript ? commands(inScript: command[start]) : [Array(command[start...])]
  }

  /// Splits the text for a shell into commands and words, roughly, since they are only compared.
  private static func commands(inScript script: String) -> [[String]] {
    let lines: [Substring] = script.replacing("\\\n", with: " ").split { "\n;&|".contains($0) }
    return lines.map { line in
      line.split { $0.isWhitespace || "'\"()".contains($0) }.map(String.init)
        .drop { $0.contains("=") }.prefix { !$0.hasPrefix("#") }
    }.filter { !$0.isEmpty }.map(Array.init)
  }
}

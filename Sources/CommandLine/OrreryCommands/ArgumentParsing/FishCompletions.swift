import Terminal

/// Writes the commands by which fish completes verbs, options, fixed choices and scenarios.
enum FishCompletions {
  /// A script for fish to read at its start.
  static func text(_ table: CommandTable = .orrery) -> String {
    let verbs = table.visibleCommands
    let names = verbs.map(\.name).joined(separator: " ")
    let isFirst = "not __fish_seen_subcommand_from \(names)"
    let lines =
      verbs.map { rule(isFirst, words: ["-f", "-a \($0.name)", described($0.summary)]) }
      + GlobalOptions.specifications.map { rule(nil, words: option($0)) }
      + verbs.flatMap { verb in
        let isChosen = "__fish_seen_subcommand_from \(verb.name)"
        return verb.positionals.flatMap(\.kind.fishWords).map {
          rule(isChosen, words: ["-a \(quoted($0))"])
        } + verb.visibleOptions.map { rule(isChosen, words: option($0)) }
      }
    return lines.joined(separator: "\n") + "\n"
  }

  private static func rule(_ condition: String?, words: [String]) -> String {
    let condition = condition.map { ["-n \(quoted($0))"] } ?? []
    return (["complete -c \(Program.name)"] + condition + words).joined(separator: " ")
  }

  private static func option(_ option: OptionSpecification) -> [String] {
    let letter = option.letter.map { ["-s \($0)"] } ?? []
    let choices = option.kind.map { $0.choices } ?? []
    let value =
      option.kind == nil
      ? [] : choices.isEmpty ? ["-r"] : ["-x", "-a \(quoted(choices.joined(separator: " ")))"]
    return letter + ["-l \(option.name)"] + value + [described(option.help)]
  }

  private static func described(_ text: String) -> String { "-d \(quoted(text))" }

  private static func quoted(_ text: String) -> String {
    "'" + text.replacing("\\", with: "\\\\").replacing("'", with: "\\'") + "'"
  }
}

extension ValueKind {
  /// What fish offers for an argument of this kind.
  fileprivate var fishWords: [String] {
    switch self {
    case .scenario, .runReference: ["(\(Program.name) completions names)"]
    case .word(let words): [words.joined(separator: " ")]
    default: choices.isEmpty ? [] : [choices.joined(separator: " ")]
    }
  }
}

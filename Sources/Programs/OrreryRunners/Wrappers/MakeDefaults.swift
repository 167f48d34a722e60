import OrreryBase
import Text

/// The defaults such as `GOFLAGS ?= -tags=integration` that a makefile gives to the runners' variables.
///
/// `make` ignores such a line if the variable is set, and Orrery sets those variables in every run.
package struct MakeDefaults {
  /// Makefiles that include each other are followed so deep.
  private static let deepestInclusion: Int = 4

  /// Each default that is not empty; its value is nil if only `make` can tell whether and how it applies.
  private var defaults: [(name: String, value: String?)] = []

  /// Reads the makefiles of a command, whose text `files` returns for a path; any other command has no defaults.
  package init(of command: [String], files: @escaping (String) -> String?) {
    guard ["make", "gmake"].contains(command.first?.fileName) else { return }
    let folders: [String] = Self.values(of: "-C", "--directory", in: command)
    let text = { (name: String) -> String? in
      files((folders + [name]).reduce(".") { $1.hasPrefix("/") ? $1 : "\($0)/\($1)" })
    }
    let named: [String] = Self.values(of: "-f", "--file", in: command)
    let usual: String? = ["GNUmakefile", "makefile", "Makefile"].first { text($0) != nil }
    for name in named.isEmpty ? usual.map({ [$0] }) ?? [] : named {
      read(name, depth: 0, isConditional: false, files: text)
    }
  }

  /// Returns the words that go before the command, and the variables that are left unset for `make` to decide.
  ///
  /// `own` looks up the user's value of a variable, which replaces its default as it does without Orrery.
  package func wrapper(own: (String) -> String?) -> (words: [String], unset: [String]) {
    var (assignments, unset): ([String], [String]) = ([], [])
    for variable in RunnerCommands.variables where own(variable.name) == nil {
      let values: [String?] = defaults.filter { $0.name == variable.name }.map(\.value)
      guard let first = values.first else { continue }
      if let first {
        assignments.append("\(variable.name)=\(variable.value(adding: first))")
      } else {
        unset.append(variable.name)
      }
    }
    let arguments: [String] = unset.flatMap { ["-u", $0] } + assignments
    return (arguments.isEmpty ? [] : ["/usr/bin/env"] + arguments, unset)
  }

  private mutating func read(
    _ path: String, depth: Int, isConditional: Bool, files: (String) -> String?
  ) {
    guard depth <= Self.deepestInclusion, let text = files(path) else { return }
    var conditions: Int = isConditional ? 1 : 0
    for whole in text.split(whereSeparator: \.isNewline) where !whole.hasPrefix("\t") {
      let line: String = String(whole.prefix { $0 != "#" }).trimmed
      let words: [String] = line.split(whereSeparator: \.isWhitespace).map(String.init)
      guard let first = words.first else { continue }
      if ["ifeq", "ifneq", "ifdef", "ifndef"].contains(first) { conditions += 1 }
      if first == "endif" { conditions -= 1 }
      for name in words.dropFirst() where ["include", "-include"].contains(first) {
        read(name, depth: depth + 1, isConditional: conditions > 0, files: files)
      }
      if first == "ifndef", words.count == 2 { defaults.append((words[1], nil)) }
      guard let head = line.before("?="), let value = line.after("?=")?.trimmed, !value.isEmpty,
        let name = head.split(whereSeparator: \.isWhitespace).last
      else { continue }
      // In the environment, Go accepts only words that are whole flags.
      let isPlain: Bool =
        conditions == 0 && !head.has(":") && !value.contains(where: "$\\".contains)
        && value.split(whereSeparator: \.isWhitespace).allSatisfy { $0.hasPrefix("-") }
      defaults.append((String(name), isPlain ? value : nil))
    }
  }

  /// The values of an option in the forms `-C x`, `-Cx`, `--directory x` and `--directory=x`.
  private static func values(of short: String, _ long: String, in command: [String]) -> [String] {
    zip(command, command.dropFirst()).compactMap { previous, word in
      if previous == short || previous == long { return word }
      return word == short ? nil : word.following(long + "=") ?? word.following(short)
    }
  }
}

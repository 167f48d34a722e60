import Text

/// Marks the commands that start a Jest which can shuffle; an older one rejects the option.
///
/// A run knows only its command, so the version must be visible there.
package enum JestShuffle {
  /// The first version with `--randomize`.
  private static let firstVersion: [Int] = [29, 5]
  /// An option that only adds a line to the summary.
  private static let mark: String = "--showSeed=true"

  /// Marks a command that names every test; `version` returns that of the installed Jest.
  package static func marking(_ named: [String], version: () -> String?) -> [String] {
    guard named.last == Jest.verboseOption, let text = version() else { return named }
    let numbers: [Int] = text.split(separator: ".").compactMap { Int($0) }
    return numbers.lexicographicallyPrecedes(firstVersion) ? named : named + [mark]
  }

  package static func isMarked(_ command: [String]) -> Bool { command.contains(mark) }

  /// A command without the options that only Orrery needs.
  static func unmarked(_ command: [String]) -> [String] {
    command.filter { $0 != mark && $0 != Jest.verboseOption }
  }
}

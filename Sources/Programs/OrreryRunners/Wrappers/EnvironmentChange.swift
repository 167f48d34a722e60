/// What `env` does to the variables that a command would inherit.
package struct EnvironmentChange: Equatable, Sendable {
  /// Whether no variable is inherited, as with `env -i`.
  private var isCleared: Bool = false
  private var removed: [String] = []
  /// The variables that are set after the removals, as `NAME=value`; of two with one name the later counts.
  private var assignments: [String]

  /// A change that only sets variables, each given as `NAME=value`.
  package init(setting assignments: [String] = []) { self.assignments = assignments }

  /// The words that make this change for the command that follows them; none if nothing changes.
  package var words: [String] {
    let options: [String] = isCleared ? ["-i"] : removed.flatMap { ["-u", $0] }
    return options.isEmpty && assignments.isEmpty ? [] : ["/usr/bin/env"] + options + assignments
  }

  /// Reads a command of `env`, and returns its change and the place of the command that it runs.
  ///
  /// The result is nil for an option that does more than change variables, such as `-C`.
  static func reading(_ command: [String]) -> (change: EnvironmentChange, end: Int)? {
    var change: EnvironmentChange = EnvironmentChange()
    var rest: ArraySlice<String> = command.dropFirst()
    while rest.first?.hasPrefix("-") == true, let option = rest.popFirst(), option != "--" {
      if ["-i", "-", "--ignore-environment"].contains(option) {
        change.isCleared = true
      } else if ["-u", "--unset"].contains(option), let name = rest.popFirst() {
        change.removed.append(name)
      } else if let start = ["--unset=", "-u"].first(where: option.hasPrefix) {
        change.removed.append(String(option.dropFirst(start.count)))
      } else {
        return nil
      }
    }
    change.assignments = Array(rest.prefix { $0.contains("=") })
    return (change, rest.startIndex + change.assignments.count)
  }

  /// Returns the change that this one and a later one make together.
  package func followed(by later: EnvironmentChange) -> EnvironmentChange {
    guard !later.isCleared else { return later }
    var both: EnvironmentChange = self
    both.removed += later.removed
    both.assignments.removeAll { entry in later.removed.contains { entry.hasPrefix($0 + "=") } }
    both.assignments += later.assignments
    return both
  }

  /// Returns the value that a variable has after the change, given the one that it had before.
  package func value(of name: String, inheriting inherited: String?) -> String? {
    guard let entry = assignments.last(where: { $0.hasPrefix(name + "=") }) else {
      return decides(name) ? nil : inherited
    }
    return String(entry.dropFirst(name.count + 1))
  }

  /// Whether the value that a variable had before the change is lost.
  func decides(_ name: String) -> Bool {
    isCleared || removed.contains(name) || assignments.contains { $0.hasPrefix(name + "=") }
  }
}

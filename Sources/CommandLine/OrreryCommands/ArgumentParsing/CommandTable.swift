import Text

/// All verbs of the program, in the order in which help lists them.
struct CommandTable: Sendable {
  /// The verbs that people use, by task.
  let groups: [(task: String, commands: [CommandSpecification])]
  /// The verbs that only the program itself uses.
  let hidden: [CommandSpecification]

  /// The verbs of orrery; a new verb is one more entry here.
  static let orrery = CommandTable(
    groups: [
      ("Find a failure, repeat it, and study it", [.fuzz, .replay, .study]),
      ("Get started", [.museum, .list, .new]),
      ("Test your own programs", [.test, .maelstrom, .check]),
      ("Look at one run", [.run, .explain, .why, .report, .logs, .diff, .shrink]),
      ("Look at many runs", [.review, .compare, .budget, .exhaust, .merge]),
      ("Set up and test orrery itself", [.doctor, .zoo, .bench, .completions, .manual, .help]),
    ], hidden: [.worker, .checkWorker])

  /// The verbs that people use.
  var visibleCommands: [CommandSpecification] { groups.flatMap(\.commands) }

  var commands: [CommandSpecification] { visibleCommands + hidden }

  /// The verb of exactly that name; abbreviations are not understood, only suggested upon.
  func command(named name: String) throws(UsageError) -> CommandSpecification {
    if let command = commands.first(where: { $0.name == name }) { return command }
    throw UsageError(
      "unknown command \"\(name)\"",
      hint: Suggestion.hint(for: name, among: visibleCommands.map(\.name)), unknownWord: name)
  }
}

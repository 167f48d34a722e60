import Terminal

/// What there is to say about orrery or one of its verbs, before anybody lays it out.
struct HelpPage {
  /// What a section consists of.
  enum Content {
    /// The words of a command line, each to be kept whole.
    case usage([String])
    /// Names with their explanations; a least width of the names aligns several sections.
    case entries([(name: String, text: String)], nameWidth: Int = 0)
    case paragraph(String)
    /// Command lines that can be run as they stand.
    case examples([String])
  }

  /// The name of the program, or of a verb with it.
  let name: String
  let summary: String
  let sections: [(heading: String, content: Content)]

  /// The page about orrery as a whole.
  static func overview(of table: CommandTable) -> HelpPage {
    let width: Int = table.visibleCommands.map(\.name.count).max() ?? 0
    let verbs: [(heading: String, content: Content)] = table.groups.map { task, commands in
      (task.uppercased(), .entries(commands.map { ($0.name, $0.summary) }, nameWidth: width))
    }
    return HelpPage(
      name: Program.name,
      summary: "a deterministic simulator and test lab for distributed systems",
      sections: [("USAGE", .usage(["VERB", "[ARGUMENTS]", "[OPTIONS]"]))] + verbs + [
        ("GLOBAL OPTIONS", .entries(rows(GlobalOptions.specifications))),
        ("EXIT CODES", .entries(ExitCode.allCases.map { ("\($0.rawValue)", $0.meaning) })),
        (
          "STREAMS",
          .paragraph("Results go to stdout; progress, hints and errors go to stderr.")
        ),
        (
          "ENVIRONMENT",
          .paragraph(
            """
            NO_COLOR and TERM=dumb turn colour off, FORCE_COLOR turns it on; COLUMNS sets the \
            width. No variable affects the run of a built-in system, but real programs inherit some of \
            yours, and those can change a run. docs/reference/environment.md lists the variables.
            """)
        ),
        ("EXAMPLES", .examples([CommandSpecification.run, .fuzz].map(\.example))),
      ])
  }

  /// The page about one verb.
  static func about(_ command: CommandSpecification) -> HelpPage {
    var sections: [(heading: String, content: Content)] = [("USAGE", .usage(command.usage))]
    if !command.positionals.isEmpty {
      sections.append(
        ("ARGUMENTS", .entries(command.positionals.map { ($0.placeholder, $0.help) })))
    }
    let options: [OptionSpecification] = command.visibleOptions
    if !options.isEmpty { sections.append(("OPTIONS", .entries(rows(options)))) }
    sections.append(("GLOBAL OPTIONS", .entries(rows(GlobalOptions.specifications))))
    sections.append(("EXAMPLE", .examples([command.example])))
    return HelpPage(
      name: "\(Program.name) \(command.name)", summary: command.summary, sections: sections)
  }

  private static func rows(_ options: [OptionSpecification]) -> [(name: String, text: String)] {
    let hasLetters = options.contains { $0.letter != nil }
    return options.map { option in
      let indent = hasLetters ? "    " : ""
      return ((option.letter.map { "-\($0), " } ?? indent) + option.usage, option.help)
    }
  }
}

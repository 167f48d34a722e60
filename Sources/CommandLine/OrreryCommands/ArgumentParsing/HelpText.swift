import Terminal

/// Lays help pages out for a screen, in 80 columns.
struct HelpText {
  let table: CommandTable
  private let width = 80

  init(_ table: CommandTable = .orrery) {
    self.table = table
  }

  /// The page about orrery as a whole.
  func overview() -> String {
    lay(out: .overview(of: table)) + "\n\(Program.name) help VERB describes a verb.\n"
  }

  /// What the program says without any argument; it fits one screen.
  func introduction() -> String {
    let steps: [(name: String, text: String)] = [
      ("fuzz SCENARIO", "Search for failures under faults"),
      ("replay SCENARIO@SEED", "Repeat a run exactly"),
      ("study SCENARIO@SEED", "Step through a run, and change it"),
      ("museum", "Tour classic failures and their fixes"),
      ("test -- COMMAND", "Find the flaky tests of any test command"),
      ("new cluster app", "Start from an application with a database"),
      ("doctor", "Check that real servers can run here"),
      ("help [VERB]", "List all verbs, or describe one"),
    ].map { ("\(Program.name) \($0)", $1) }
    let page: HelpPage = .overview(of: table)
    return (["\(page.name): \(page.summary)", ""] + entries(steps, nameWidth: 0) + [""])
      .joined(separator: "\n")
  }

  /// The page about one verb.
  func page(about command: CommandSpecification) -> String { lay(out: .about(command)) }

  private func lay(out page: HelpPage) -> String {
    var lines = ["\(page.name): \(page.summary)"]
    for section in page.sections { lines += ["", section.heading] + body(section.content) }
    return lines.joined(separator: "\n") + "\n"
  }

  private func body(_ content: HelpPage.Content) -> [String] {
    switch content {
    case .usage(let words):
      TextLayout.wrap(words: words, width: width - 9).enumerated().map {
        ($0 == 0 ? "  \(Program.name) " : "         ") + $1
      }
    case .entries(let rows, let nameWidth): entries(rows, nameWidth: nameWidth)
    case .paragraph(let text): TextLayout.wrap(text, width: width - 2).map { "  \($0)" }
    case .examples(let lines): lines.map { "  \($0)" }
    }
  }

  /// Names in a left column with their explanations, wrapped, in a right one; numbers end in line.
  private func entries(_ rows: [(name: String, text: String)], nameWidth: Int) -> [String] {
    let longest = max(nameWidth, rows.map(\.name.count).max() ?? 0)
    return rows.flatMap { row in
      let isNumber = row.name.allSatisfy(\.isNumber)
      let name = isNumber ? TextLayout.paddedLeft(row.name, to: longest) : row.name
      return TextLayout.wrap(row.text, width: width - longest - 4).enumerated().map { index, line in
        TextLayout.padded(index == 0 ? "  \(name)" : "", to: longest + 4) + line
      }
    }
  }
}

import Terminal

/// Writes help pages in the language of `man`: a page for orrery and one for each verb.
enum ManualPage {
  /// The page of a verb, or of orrery as a whole.
  static func text(
    about command: CommandSpecification? = nil, in table: CommandTable = .orrery
  ) -> String {
    let page = command.map(HelpPage.about) ?? .overview(of: table)
    let title = page.name.replacing(" ", with: "-")
    var lines = [
      ".TH \(title.uppercased()) 1 \"\" \"orrery \(OrreryMain.version)\"", ".SH NAME",
      "\(escaped(title)) \\- \(escaped(page.summary))",
    ]
    for section in page.sections {
      lines.append(".SH \(section.heading == "USAGE" ? "SYNOPSIS" : section.heading)")
      lines += body(section.content)
    }
    if command == nil {
      let others = table.visibleCommands.map { ".BR \(title)\\-\(escaped($0.name)) (1)" }
      lines += [".SH SEE ALSO"] + others
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private static func body(_ content: HelpPage.Content) -> [String] {
    switch content {
    case .usage(let words): [".B \(escaped(Program.name))", escaped(words.joined(separator: " "))]
    case .entries(let rows, _):
      rows.flatMap { row in
        let name = String(row.name.trimmingPrefix { $0 == " " })
        return [".TP", ".B \(escaped(name))", escaped(row.text)]
      }
    case .paragraph(let text): [escaped(text)]
    case .examples(let lines): [".nf"] + lines.map(escaped) + [".fi"]
    }
  }

  /// A text in which nothing is a command of `man`.
  private static func escaped(_ text: String) -> String {
    let plain = text.replacing("\\", with: "\\e").replacing("-", with: "\\-")
    return plain.hasPrefix(".") || plain.hasPrefix("'") ? "\\&" + plain : plain
  }
}

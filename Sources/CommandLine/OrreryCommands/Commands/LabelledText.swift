import OrreryBase
import Reporting
import Terminal

/// Writes the rows of a summary: a label, and beside it text that is wrapped to the terminal.
struct LabelledText {
  /// The most causes of one anomaly that a terminal shows unasked.
  private static let mostLines: Int = 14

  let context: CommandContext
  /// The columns before the label.
  let margin: Int
  /// The columns before the text.
  let indent: Int

  /// The columns that are left for the text.
  var width: Int { max(20, min(context.output.width, 100) - indent) }

  /// Writes lines as they are; a command stays whole however long it is.
  func write(_ label: String, lines: [String], style: Style? = nil) {
    for (number, line) in lines.enumerated() {
      let head: String = number == 0 ? label : ""
      let gap: String = TextLayout.padded("", to: indent - margin - head.count)
      context.print(
        TextLayout.padded("", to: margin)
          + (style.map { context.palette.apply($0, to: head) } ?? head)
          + gap + line)
    }
  }

  /// Writes sentences, each from a new line.
  func write(_ label: String, sentences: [String]) {
    write(label, lines: sentences.flatMap { TextLayout.wrap($0, width: width) })
  }

  /// Writes the faults of each role, several roles to a line; of a long list only the totals.
  ///
  /// The row above counts effects, so where a fault `mayMiss`, this one says that it counts injections.
  func write(hitsOf roles: RoleFaultReport, mayMiss: Bool) {
    let all: [String] = roles.hitLines
    let items: [String] = all.dropLast().map { $0 + ";" } + all.suffix(1)
    let words: [String] = items.flatMap { TextLayout.wrap($0, width: width) }
    let lines: [String] = TextLayout.wrap(words: words, width: width)
    let isWhole: Bool = lines.count <= 3 || context.wantsEveryProperty
    var shown: [String] =
      isWhole ? lines : TextLayout.wrap(items: TextLayout.first(24, of: roles.totals), width: width)
    if mayMiss, roles.hasHits, let last = shown.popLast() {
      shown += TextLayout.wrap(words: [last, "(injected, with or without effect)"], width: width)
    }
    write("by role", lines: shown)
  }

  /// Writes which faults can never hit which roles.
  func write(exemptionsOf roles: RoleFaultReport) {
    write("exempt", sentences: TextLayout.first(12, of: roles.exemptionLines))
  }

  func write(_ warnings: WarningReport) {
    let lines: [String] = warnings.items.flatMap { item -> [String] in
      TextLayout.wrap(item.text, width: width) + (item.replay.map { [$0] } ?? [])
    }
    write("warning", lines: lines, style: .caution)
  }

  /// Writes the answers, without the commands that a finding below them has.
  func write(_ summary: DataSummary, without known: [String] = []) {
    let isWhole: Bool = context.wantsEveryProperty
    for row in summary.rows {
      guard row.label.count < indent - margin else {
        let text: String = "\(row.label): \(row.lines[0].text)"
        for line in TextLayout.wrap(text, width: width + indent - margin) {
          context.print(TextLayout.padded("", to: margin) + line)
        }
        continue
      }
      let shown: [DataSummary.Line] = isWhole ? row.lines : Array(row.lines.prefix(Self.mostLines))
      let lines: [String] = shown.flatMap { line in
        let command: [String] = line.replay.flatMap { known.contains($0) ? nil : [$0] } ?? []
        guard line.text.hasPrefix("- ") else {
          return TextLayout.wrap(line.text, width: width) + command
        }
        let parts: [String] = TextLayout.wrap(String(line.text.dropFirst(2)), width: width - 2)
        return (parts + command).enumerated().map { ($0 == 0 ? "- " : "  ") + $1 }
      }
      let rest: [String] = shown.count < row.lines.count ? ["--properties shows the others"] : []
      write(row.label, lines: lines + rest, style: row.verdict?.style)
    }
  }

  /// Writes the folded properties, and how to unfold them.
  func write(_ summary: PropertySummary, remarks: [String] = []) {
    var lines: [[String]] = (summary.lines + remarks).map {
      $0.split(separator: " ").map(String.init)
    }
    if let place = summary.foldedLine { lines[place].append("(see --properties)") }
    write("properties", lines: lines.flatMap { TextLayout.wrap(words: $0, width: width) })
  }
}

extension DataSummary.Verdict {
  fileprivate var style: Style {
    switch self {
    case .absent: .ok
    case .allowed: .caution
    case .violated: .failure
    }
  }
}

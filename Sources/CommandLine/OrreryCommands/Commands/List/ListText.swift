import ProtocolKit
import Scenarios
import SystemKit
import Terminal

/// The lists as people read them.
struct ListText {
  let context: CommandContext

  private var width: Int { min(context.output.width, 100) }

  func write(_ items: [ListItem]) {
    for item in items {
      heading(item.name)
      paragraph(item.summary)
      for detail in item.details {
        for (number, part) in TextLayout.wrap(detail, width: width - 6).enumerated() {
          context.print((number == 0 ? "    - " : "      ") + part)
        }
      }
      if let failure = item.failure {
        context.print("    - rejects")
        for line in failure { context.print("        " + line) }
      }
    }
  }

  /// One row for each top-level folder of scenarios.
  func writeOverview(of files: [ScenarioHeading]) {
    let folder = { (file: ScenarioHeading) in String(file.name.prefix { $0 != "/" }) }
    let rows = Set(files.map(folder)).sorted().map { name in
      let members = files.filter { folder($0) == name }
      let protocols = Set(members.map(\.protocolName)).sorted().joined(separator: ", ")
      let planted = members.count { $0.hasKnownBug }
      return [name, "\(members.count)", "\(planted)", protocols]
    }
    let head = ["family", "scenarios", "with a known bug", "protocols"]
    let widths = (0..<3).map { column in ([head] + rows).map { $0[column].count }.max() ?? 0 }
    for row in [head] + rows {
      let counts = (1...2).map { TextLayout.paddedLeft(row[$0], to: widths[$0]) }
      context.print(
        ([TextLayout.padded(row[0], to: widths[0])] + counts + [row[3]]).joined(separator: "  "))
    }
  }

  /// The names of each protocol's invariants.
  func writeRuleNames(of systems: [System]) {
    for system in systems {
      heading(system.name)
      names(system.rules.map(\.slug))
    }
  }

  func writeSummary(of system: System) {
    heading(system.name)
    paragraph(system.summary)
  }

  func write(_ reference: ProtocolReference, of system: System) {
    writeSummary(of: system)
    heading("\nroles (system.roles)")
    names(system.roles.map(\.description))
    heading("\noptions (system.options)")
    table(reference.options)
    heading("\noptions that may differ by node (system.nodes)")
    names(reference.per_node)
    for workload in reference.workloads {
      heading("\nworkload \(workload.name) (clients, besides workload and count)")
      table(workload.options)
    }
    heading("\ninvariants (checked after every event)")
    names(reference.invariants)
    heading("\nhistory checkers (check.always, check.eventually)")
    rows(reference.checkers.map { ([$0.name], $0.summary) })
    heading("\nknown bugs (system.defects)")
    names(reference.defects)
    heading("\nmarks (check.sometimes, check.never, aimed faults)")
    names(reference.marks)
  }

  func writeFault(_ item: ListItem) {
    guard let fault = item.fault else { return write([item]) }
    heading(item.name)
    paragraph(item.summary)
    paragraph(fault.semantics)
    if fault.needs_real_servers { paragraph("Only real servers can have this fault.") }
    paragraph("Reports count its effects as \(fault.evidence).")
    heading("\nas a random fault: faults: { \"\(item.name)\": { KEYS } }")
    table(fault.random)
    heading("\nas a scripted fault: faults: { script: [{ do: \"\(item.name)\", KEYS }] }")
    table(fault.scripted)
  }

  private func table(_ keys: [FaultReference.Key]) {
    rows(
      keys.map { key in
        let usual: String = key.default.map { "default: \($0)" } ?? "required"
        return ([key.name], "\(key.meaning) (\(key.allowed); \(usual))")
      })
  }

  private func table(_ options: [ProtocolReference.Option]) {
    let body = options.map { option in
      let standard = option.default ?? "-"
      // A long default, such as a mix, would push every row's values to the right.
      let isLong = standard.count > 20
      let notes = [
        isLong ? "default \(standard)" : nil,
        option.only_with.map { "only with \($0.joined(separator: ", "))" },
      ]
      let text = ([option.allowed] + notes.compactMap(\.self)).joined(separator: "; ")
      return (cells: [option.name, isLong ? "" : standard], text: text)
    }
    rows(body.isEmpty ? [] : [(["key", "default"], "values")] + body)
  }

  /// Aligned cells, followed by a text that wraps in its own column.
  private func rows(_ rows: [(cells: [String], text: String)]) {
    guard let first = rows.first else { return paragraph("none") }
    let widths = first.cells.indices.map { column in rows.map { $0.cells[column].count }.max() ?? 0
    }
    for row in rows {
      let head = "    " + zip(row.cells, widths).map { TextLayout.padded($0, to: $1 + 2) }.joined()
      let lines = TextLayout.wrap(row.text, width: max(24, width - head.count))
      for (number, line) in lines.enumerated() {
        context.print((number == 0 ? head : TextLayout.padded("", to: head.count)) + line)
      }
    }
  }

  private func heading(_ text: String) {
    if text.hasPrefix("\n") { context.print() }
    context.print(context.palette.apply(.bold, to: String(text.drop { $0 == "\n" })))
  }

  private func paragraph(_ text: String) {
    for part in TextLayout.wrap(text, width: width - 4) { context.print("    " + part) }
  }

  private func names(_ names: [String]) {
    for part in TextLayout.wrap(items: names.isEmpty ? ["none"] : names, width: width - 4) {
      context.print("    " + part)
    }
  }
}

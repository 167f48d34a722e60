import OrreryImport
import Reporting
import Scenarios
import Terminal
import Text

/// `orrery list settings`: the products, what one of them models, or what a scenario's settings come to.
struct SettingsList {
  /// One line of the list: a setting under its product's name for it.
  struct Row: Encodable {
    let product: String
    let name: String
    /// The setting's value; nil if it is unset, or if it is not modelled, since such a value may be a secret.
    let value: String?
    /// Where the value comes from: `default`, or a file and line.
    let origin: String
    let modelled: Bool
    /// The scenario keys that the setting decides, each as `path=value`.
    let sets: [String]
    var remark: String?
  }

  let context: CommandContext

  func run(_ word: String?) throws(CommandFailure) {
    guard let word else { return writeProducts() }
    let products: [RealProduct] = RealProduct.all.filter { ($0.name + "-").hasPrefix(word + "-") }
    guard products.isEmpty else { return write(products.flatMap(defaults)) }
    let file: ScenarioFile = try ScenarioFile(word, of: context.product)
    write(
      file.products.sections.flatMap { product, translation in
        rows(of: translation.entries, in: product)
          + file.products.unmodelled(in: translation).map {
            Row(
              product: product.name, name: $0.name, value: nil, origin: $0.location,
              modelled: false,
              sets: [], remark: nil)
          }
      })
  }

  /// Returns the settings that any of a product's protocols models, each with the keys of the first protocol that does.
  private func defaults(of product: RealProduct) -> [Row] {
    let lists: [[Row]] = product.protocols.map { rows(of: product.defaults(for: $0), in: product) }
    var seen: Set<String> = []
    return lists.joined().filter { seen.insert($0.name).inserted }.map { row in
      let hosts: [String] = zip(product.protocols, lists).compactMap { host, list in
        list.contains { $0.name == row.name } ? host : nil
      }
      guard hosts.count < lists.count else { return row }
      var limited: Row = row
      let limit: String = "modelled only in \(hosts.joined(separator: ", "))"
      limited.remark = row.remark.map { "\(limit); \($0)" } ?? limit
      return limited
    }
  }

  private func rows(of entries: [Translation.Entry], in product: RealProduct) -> [Row] {
    entries.map { entry in
      Row(
        product: product.name, name: entry.value?.name ?? entry.names[0], value: entry.value?.text,
        origin: entry.value.flatMap { $0.isDefault ? nil : $0.location } ?? "default",
        modelled: true,
        sets: entry.keys.map { "\($0.path)=\(JSON5Writer.line($0.value))" },
        remark: entry.displacingKey.map { "not used: the scenario has \($0)" } ?? entry.remark)
    }
  }

  private func writeProducts() {
    let items: [ListItem] = RealProduct.all.map {
      ListItem(name: $0.name, summary: "\($0.title), in \($0.protocols.joined(separator: ", ")).")
    }
    if context.options.wantsJSON { return context.print(StableJSON.line(["products": items])) }
    if context.options.wantsPlain {
      for item in items { context.print("\(item.name)\t\(item.summary)") }
      return
    }
    ListText(context: context).write(items)
    context.hint(
      """

      \(Program.name) list settings PRODUCT    the modelled settings and their defaults
      \(Program.name) list settings FILE       what a scenario's settings come to
      """)
  }

  private func write(_ rows: [Row]) {
    if context.options.wantsJSON { return context.print(StableJSON.line(["settings": rows])) }
    if context.options.wantsPlain {
      for row in rows {
        let effect: String = row.modelled ? row.sets.joined(separator: "&") : "not modelled"
        let cells: [String] = [row.product, row.name, row.value ?? "-", row.origin, effect]
        context.print(cells.map { InertLine($0).description }.joined(separator: "\t"))
      }
      return
    }
    if rows.isEmpty { context.print("the scenario has no section \"\(ProductScenario.key)\"") }
    for (index, row) in rows.enumerated() {
      if index == 0 || rows[index - 1].product != row.product {
        if index > 0 { context.print() }
        context.print(context.palette.apply(.bold, to: row.product))
      }
      let text: String = row.value.map { $0.isEmpty ? "''" : $0 } ?? "(unset)"
      let value: String = row.modelled ? " = \(text)" : ": not modelled"
      context.print(InertLine("  \(row.name)\(value)  (\(row.origin))").description)
      for detail in row.sets + (row.remark.map { [$0] } ?? []) {
        for line in TextLayout.wrap(detail, width: context.output.width - 6) {
          context.print("      " + line)
        }
      }
    }
  }
}

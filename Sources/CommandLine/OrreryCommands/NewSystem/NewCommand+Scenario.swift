import OrreryImport
import OrreryPlatform
import Terminal
import Text

extension NewCommand {
  typealias Section = (product: RealProduct, translation: Translation)
  /// A file in a section, with the entries that it sets there.
  typealias Placement = (path: String, section: Int, entries: [Translation.Entry])

  /// `orrery new scenario NAME`: the file of `examples/settings` with that name, reading the user's own files.
  func writeScenario(_ name: String) throws(CommandFailure) -> ExitCode {
    guard let template = ScenarioTemplate.all.first(where: { $0.path == name + ".json5" }) else {
      let names: [String] = ScenarioTemplate.all.map { String($0.path.dropLast(".json5".count)) }
      throw CommandFailure(
        "\(Program.name) new: there is no template \"\(name)\"\n"
          + "  one of \(names.joined(separator: ", "))\n"
          + context.product.advice(about: name).indentedLines, code: .usage)
    }
    guard !FileManager.default.fileExists(atPath: template.path) else {
      throw CommandFailure(
        "\(Program.name) new: \(template.path) is there already\n  rename or remove it\n",
        code: .usage)
    }
    let text: String = try text(of: template, reading: context.arguments.words.dropFirst(2))
    try write(SystemTemplate.File(path: template.path, text: text), below: ".")
    var bytes: [UInt8] = Array(text.utf8)
    // A value that is refused stops the next command, which says why.
    for warning in (try? ScenarioFile.translate(&bytes, at: template.path))?.unapplied ?? [] {
      StandardError.write(warning + "\n")
    }
    context.print("wrote \(template.path): edit it to match your cluster")
    context.hint(
      """
      Next: \(Program.name) list settings \(template.path)
            \(Program.name) fuzz \(template.path) --runs 20
      """)
    return .clean
  }

  /// The template with the files in its sections, and without its own values for what those files set.
  private func text(of template: SystemTemplate.File, reading paths: ArraySlice<String>)
    throws(CommandFailure) -> String
  {
    var bytes: [UInt8] = Array(template.text.utf8)
    let sections: [Section] = try ScenarioFile.translating { () throws(ScenarioError) in
      try ScenarioFile.translate(&bytes, at: template.path).sections
    }
    var lines: [Substring] = template.text.split(separator: "\n", omittingEmptySubsequences: false)
    var files: [[JSON5Value]] = sections.map { _ in [] }
    var filed: [String] = []
    for (path, index, entries) in try placements(of: Array(paths), among: sections) {
      files[index].append(.text(path))
      filed += entries.map { $0.names[0] }
      for case let own? in entries.map(\.value) where !own.isDefault {
        let line: Int = own.span.start.line - 1
        lines[line] = "      // \(own.name) is set in your file."
      }
    }
    var text: String = lines.joined(separator: "\n")
    for (section, paths) in zip(sections, files) where !paths.isEmpty {
      let (name, list) = (section.product.name, JSON5Writer.line(.list(paths)))
      let key: String = name.contains("-") ? "\"\(name)\"" : name
      let head: String = "\n    \(key): {\n      \(ProductScenario.filesKey): "
      precondition(text.contains(head + "[]"), "the template has no files for \(name)")
      text.replace(head + "[]", with: head + list)
    }
    let omitted: [Translation.Entry] = sections.flatMap(\.translation.entries).filter {
      !filed.contains($0.names[0])
    }
    if !paths.isEmpty { omitted.forEach(warn(ifTemplateDecides:)) }
    return text
  }

  /// A file that omits a setting means the product's default, so another value must not pass unnoticed.
  private func warn(ifTemplateDecides entry: Translation.Entry) {
    guard let value = entry.value else { return }
    let own: String? = value.isDefault ? entry.displacingKey : "\(value.name)=\(value.text)"
    guard let own else { return }
    StandardError.write(
      "note: your files do not set \(value.name), so the template's \(own) applies\n")
  }

  /// The section that models the most of the settings in a product's own file.
  func placement(of file: SourceText, among sections: [Section], listed: [SourceText])
    throws(CommandFailure) -> Placement
  {
    let path: String = file.file
    var entries: [[Translation.Entry]] = []
    for (product, translation) in sections {
      let names: [String] = try names(in: file, of: product, listed: listed)
      entries.append(translation.entries.filter { $0.names.contains(where: names.contains) })
    }
    // A stock file may set nothing that is modelled; then its name decides.
    let most: Int? = entries.map(\.count).max()
    let leading: [Int] = entries.indices.filter { entries[$0].count == most }
    let best: Int = leading.first { path.contains(sections[$0].product.name) } ?? leading[0]
    let product: RealProduct = sections[best].product
    _ = try ScenarioFile.translating { () throws(ScenarioError) in
      try product.values(in: file)
    }
    context.hint(
      "\(path) goes to \(product.name), which models \(entries[best].count) of its settings")
    let taken: [String] = entries[best].flatMap(\.names)
    for (section, others) in zip(sections, entries) {
      let names: [String] = others.map { $0.names[0] }.filter { !taken.contains($0) }
      guard !names.isEmpty else { continue }
      StandardError.write(
        "warning: \(path) also sets \(names.joined(separator: ", ")), which only the section "
          + "\(section.product.name) reads; add the file there if it is meant for that\n"
      )
    }
    return (path, best, entries[best])
  }

  /// The names that a file and its includes set; none if it is not in the product's syntax.
  private func names(in file: SourceText, of product: RealProduct, listed: [SourceText])
    throws(CommandFailure) -> [String]
  {
    guard (try? product.values(in: file)) != nil else { return [] }
    return try ScenarioFile.translating { () throws(ScenarioError) in
      var includes: Includes = Includes(among: listed)
      return try includes.values(in: [file], of: product, reading: ScenarioFile.includedFile)
        .map(\.name)
    }
  }
}

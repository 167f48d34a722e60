import OrreryImport
import Terminal
import Text

extension NewCommand {
  /// The sections for the user's files: one for a product's own file, and any number for those of a deployment.
  func placements(of paths: [String], among sections: [Section]) throws(CommandFailure)
    -> [Placement]
  {
    let files: [SourceText] = try withCompanions(paths)
    let others: [SourceText] = try deployment(of: files).others
    var placements: [Placement] = []
    for file in others where paths.contains(file.file) {
      placements.append(try placement(of: file, among: sections, listed: files))
    }
    let shared: [SourceText] = files.filter { !others.contains($0) }
    for index in sections.indices {
      placements += try self.placements(of: shared, in: sections[index], at: index)
    }
    for path in paths where !placements.contains(where: { $0.path == path }) {
      let names: String = sections.map(\.product.name).joined(separator: ", ")
      StandardError.write("warning: \(path) sets nothing for \(names)\n")
      // So that a setting which it gets later is noticed.
      placements.append((path, 0, []))
    }
    return placements
  }

  /// The files without which a section would get other values or warnings.
  private func placements(of files: [SourceText], in section: Section, at index: Int)
    throws(CommandFailure) -> [Placement]
  {
    let (product, protocolName): (RealProduct, String) = (
      section.product, section.translation.protocolName
    )
    let whole: DeploymentFiles.Reading = try deployment(of: files).reading(
      for: product, in: protocolName)
    var needed: [SourceText] = files
    for file in files.reversed() {
      let rest: [SourceText] = needed.filter { $0 != file }
      let reading: DeploymentFiles.Reading = try deployment(of: rest).reading(
        for: product, in: protocolName)
      if reading.summary == whole.summary { needed = rest }
    }
    return needed.map { file in
      // A setting of an included file counts for each of the listed ones.
      let names: Set<String> = Set(
        (whole.implied + whole.values).filter { value in
          value.span.origin == file || !needed.contains { $0 == value.span.origin }
        }.map(\.name))
      let entries: [Translation.Entry] = section.translation.entries.filter {
        !names.isDisjoint(with: $0.names)
      }
      context.hint(
        "\(file.file) goes to \(product.name), which models \(entries.count) of its settings")
      return (file.file, index, entries)
    }
  }

  /// The files, after those that Compose or Spring would read beside them; each may bring further ones.
  private func withCompanions(_ paths: [String]) throws(CommandFailure) -> [SourceText] {
    var files: [SourceText] = []
    for path in paths {
      guard let file = try Self.file(at: path) else {
        throw CommandFailure(
          badInput: "\(Program.name) new: cannot read \(path)\n  \(ScenarioFile.settingsFileHint)\n"
        )
      }
      files.append(file)
    }
    while true {
      let known: [Substring] = files.map { $0.file.trimmingPrefix("./") }
      let missing: [String] = try deployment(of: files).companions.filter {
        !known.contains($0.trimmingPrefix("./"))
      }
      guard let path = missing.first(where: { ScenarioFile.settingsFile(at: $0) != nil }),
        let next = try Self.file(at: path)
      else { return files }
      files.insert(next, at: files.count - paths.count)
    }
  }

  private static func file(at path: String) throws(CommandFailure) -> SourceText? {
    guard let bytes = ScenarioFile.settingsFile(at: path) else { return nil }
    return try ScenarioFile.translating { () throws(ScenarioError) in
      try SourceText(settings: bytes, file: path)
    }
  }

  private func deployment(of files: [SourceText]) throws(CommandFailure) -> DeploymentFiles {
    try ScenarioFile.translating { () throws(ScenarioError) in
      try DeploymentFiles(files, reading: ScenarioFile.includedFile)
    }
  }
}

extension DeploymentFiles.Reading {
  fileprivate var summary: [String] {
    (implied + values).map { "\($0.location) \($0.name)=\($0.text)" } + warnings
  }
}

import OrreryExamples

extension SystemTemplate.File {
  /// The files that were below a folder of `examples` when the program was built, in the order of their paths.
  static func all(below folder: String) -> [Self] {
    let entries = sequence(first: orrery_examples()) { $0.successor() }
    return entries.prefix { $0.pointee.path != nil }
      .compactMap { example -> Self? in
        let path: String = String(cString: example.pointee.path)
        guard path.hasPrefix(folder + "/") else { return nil }
        return Self(
          path: String(path.dropFirst(folder.count + 1)),
          text: String(cString: example.pointee.text))
      }
      .sorted { $0.path < $1.path }
  }
}

/// The folders of `examples/servers`.
enum ClusterTemplate {
  static let all: [(name: String, files: [SystemTemplate.File])] = {
    let files: [SystemTemplate.File] = SystemTemplate.File.all(below: "servers")
    let names: Set<String> = Set(files.map { String($0.path.prefix { $0 != "/" }) })
    return names.sorted().map { ($0, ClusterTemplate.contents(of: $0)) }
  }()

  /// A driver gets a copy of the module that it imports, so that no package need be installed.
  private static func contents(of name: String) -> [SystemTemplate.File] {
    let own: [SystemTemplate.File] = SystemTemplate.File.all(below: "servers/\(name)")
    guard own.contains(where: { $0.path == "driver.py" }) else { return own }
    return own + SystemTemplate.File.all(below: "python")
  }

  /// The file of the scenario that leads the README's table, which is one that finds something.
  static func firstScenario(among files: [SystemTemplate.File]) -> String {
    let readme: String = files.first(where: { $0.path == "README.md" })?.text ?? ""
    let lines: [Substring] = readme.split(separator: "\n")
    let row: Substring = lines.first(where: { $0.hasPrefix("| `") }) ?? ""
    let name: Substring = row.dropFirst(3).prefix(while: { $0 != "`" })
    return "\(name).json5"
  }
}

/// The files of `examples/settings`.
enum ScenarioTemplate {
  static let all: [SystemTemplate.File] = SystemTemplate.File.all(below: "settings")
}

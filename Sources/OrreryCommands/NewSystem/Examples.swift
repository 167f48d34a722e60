import OrreryExamples

extension SystemTemplate.File {
  /// The files that were below a folder of `examples` when the program was built, in the order of their paths.
  static func all(below folder: String) -> [Self] {
    sequence(first: orrery_examples()) { $0 + 1 }.prefix { $0.pointee.path != nil }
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
    return names.sorted().map { ($0, SystemTemplate.File.all(below: "servers/\($0)")) }
  }()
}

/// The files of `examples/settings`.
enum ScenarioTemplate {
  static let all: [SystemTemplate.File] = SystemTemplate.File.all(below: "settings")
}

import OrreryImages
import OrreryPlatform
import Terminal
import Text

/// Which services and which variables a project has.
extension ComposeProject {
  /// What the command line says; paths are relative to the working directory.
  struct Selection {
    var test: String?
    var profiles: [String] = []
    /// They replace `.env`.
    var variableFiles: [String] = []
  }

  /// The service that `NAME`, `service:NAME` or `container:NAME` stands for; the text itself if there is none.
  func service(in text: String) -> String {
    guard text.hasPrefix("container:") else { return String(text.trimmingPrefix("service:")) }
    let wanted: String = String(text.trimmingPrefix("container:"))
    return resolved[["services"]]?.children.first {
      $0.value[["container_name"]]?.scalar ?? "\(name)-\($0.step)-1" == wanted
    }?.step ?? text
  }

  /// Compose says nothing about a profile that no service has.
  static func require(_ profiles: [String], in document: JSON5Value) throws(CommandFailure) {
    let known: [String] = (document[["services"]]?.children ?? []).flatMap {
      $0.value[["profiles"]]?.scalars ?? []
    }
    guard let unknown = profiles.first(where: { $0 != "*" && !known.contains($0) }) else { return }
    let advice: String =
      known.isEmpty
      ? "the project has no profiles" : "one of " + Set(known).sorted().joined(separator: ", ")
    throw CommandFailure(
      "\(Program.name) new: no service has the profile \"\(PrintableText(unknown))\"\n"
        + TextLayout.wrap("\(PrintableText(advice))", width: 78).indentedLines, code: .usage)
  }

  /// A project in JSON without the services of other profiles; with no choice, it has made its own.
  static func selecting(_ selection: Selection, of document: JSON5Value) -> JSON5Value {
    guard !selection.profiles.isEmpty, !selection.profiles.contains("*"),
      let services = document[["services"]]
    else { return document }
    let active: [String] =
      selection.profiles + (services[[selection.test ?? "", "profiles"]]?.scalars ?? [])
    let others: [String] = services.children.filter { _, keys in
      let own: [String] = keys[["profiles"]]?.scalars ?? []
      return !own.isEmpty && !own.contains(where: active.contains)
    }.map(\.step)
    return document.setting("services", to: services.removing(others))
  }

  /// The files with the variables of the projects that a file includes, the innermost first.
  ///
  /// `docker compose config` does not tell them. Whatever is missed here is listed as a value that differs.
  static func includedVariableFiles(of path: String, in folder: String, depth: Int = 0) -> [String]
  {
    guard depth < 8, let bytes = try? ScenarioFile.read(path),
      let source = try? SourceText(bytes: bytes, file: path),
      let entries = (try? YAMLParser.documents(in: source))?.first?["include"]?.json({ $0 })
    else { return [] }
    return entries.children.flatMap { _, entry -> [String] in
      let paths = { (value: JSON5Value?) -> [String] in
        (value.map { $0.scalar.map { [$0] } ?? $0.scalars } ?? []).map {
          ComposeMount.plain($0.hasPrefix("/") ? $0 : "\(folder)/\($0)")
        }
      }
      let files: [String] = paths(entry[["path"]] ?? entry)
      guard let first = files.first else { return [] }
      let home: String =
        paths(entry[["project_directory"]]).first ?? ComposeMount.plain(first + "/..")
      let own: [String] = entry[["env_file"]] == nil ? [home + "/.env"] : paths(entry[["env_file"]])
      return files.flatMap { includedVariableFiles(of: $0, in: home, depth: depth + 1) }
        + own.filter(ScenarioFile.isFile)
    }
  }
}

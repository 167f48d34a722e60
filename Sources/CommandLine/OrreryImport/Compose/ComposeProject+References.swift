import OrreryBase
import OrreryPlatform
import OrreryUserFiles
import Terminal
import Text

/// Resolves a Compose file's references to its own services, such as `service:db`, and to other Compose files through
/// `include`.
extension ComposeProject {
  /// The most levels of Compose's `include` that are followed, so that files which include each other do not recurse
  /// for ever.
  private static let deepestInclude: Int = 8

  /// Returns the name of the Compose service that a `network_mode` or `volumes_from` value refers to: `NAME`,
  /// `service:NAME` or `container:NAME`.
  ///
  /// If no service has the named container, the result is `text` itself.
  func service(in text: String) -> String {
    guard text.hasPrefix("container:") else { return String(text.trimmingPrefix("service:")) }
    let wanted: String = String(text.trimmingPrefix("container:"))
    return resolved[["services"]]?.children.first {
      $0.value[["container_name"]]?.scalar ?? "\(name)-\($0.step)-1" == wanted
    }?.step ?? text
  }

  /// Returns the `.env` files of the projects that a Compose file pulls in with `include`, the innermost first.
  ///
  /// `docker compose config` does not list these files. If one is missed, the user is warned that the values of its
  /// variables were not imported.
  static func includedVariableFiles(
    of path: String, in folder: String, for caller: ImportCaller, depth: Int = 0
  ) -> [String] {
    guard depth < deepestInclude, let bytes = try? caller.read(path),
      let source = try? SourceText(bytes: bytes, file: path),
      let entries = (try? YAMLParser.documents(in: source))?.first?["include"]?.json({ $0 })
    else { return [] }
    return entries.children.flatMap { _, entry -> [String] in
      let paths = { (value: JSON5Value?) -> [String] in
        (value.map { $0.scalar.map { [$0] } ?? $0.scalars } ?? []).map {
          ($0.hasPrefix("/") ? $0 : "\(folder)/\($0)").normalizedPath
        }
      }
      let files: [String] = paths(entry[["path"]] ?? entry)
      guard let first = files.first else { return [] }
      let home: String =
        paths(entry[["project_directory"]]).first ?? (first + "/..").normalizedPath
      let own: [String] = entry[["env_file"]] == nil ? [home + "/.env"] : paths(entry[["env_file"]])
      return files.flatMap {
        includedVariableFiles(of: $0, in: home, for: caller, depth: depth + 1)
      }
        + own.filter(UserPath.isFile)
    }
  }
}

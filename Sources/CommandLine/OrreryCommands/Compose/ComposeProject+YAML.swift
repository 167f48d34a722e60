import Terminal
import OrreryImages
import OrreryPlatform
import Text

/// Projects that are read without `docker compose`, for the servers of `orrery test`.
extension ComposeProject {
  /// Asks Compose if that is installed, since only it knows the whole format.
  init(at path: String, parsedAs root: YAMLNode) throws(CommandFailure) {
    if path.hasSuffix(".json") || (try? Self.compose()) != nil {
      self = try ComposeProject([path])
      return
    }
    let extends: Bool = root["services"]?.members.contains { $0.value["extends"] != nil } == true
    guard root["include"] == nil, !extends, Self.override(of: [path]).isEmpty else {
      throw TestServices.failure(
        "\(path) has include, extends or an override file, which only docker compose reads",
        "install that, or name the servers, as in --with postgres,redis")
    }
    let folder: String =
      URL(fileURLWithPath: path).standardizedFileURL.deletingLastPathComponent().path
    try self.init(
      writingOut: root.json { $0 }, in: folder,
      variableFiles: ScenarioFile.isFile(folder + "/.env") ? [".env"] : [])
  }

  init(ofWorkflow services: JSON5Value) throws(CommandFailure) {
    try self.init(
      writingOut: .object(of: [("services", services)]),
      in: FileManager.default.currentDirectoryPath, variableFiles: [])
    isOfWorkflow = true
  }

  /// Writes out the short forms of ports and volumes, and replaces the variables in those, in images and in limits.
  private init(writingOut document: JSON5Value, in folder: String, variableFiles: [String])
    throws(CommandFailure)
  {
    var variables: ComposeVariables = ComposeVariables(
      inheriting: ComposeVariables.names(in: JSON5Writer.line(document)))
    for path in variableFiles { _ = variables.read("\(folder)/\(path)") }
    var (written, resolved): (JSON5Value, JSON5Value) = (.object(of: []), .object(of: []))
    for (name, keys) in document[["services"]]?.children ?? [] {
      let own: JSON5Value =
        keys.changing(["env_file"]) { $0.scalar == nil ? $0 : .list([$0]) } ?? keys
      var long: JSON5Value = own.removing(["command", "entrypoint"])
      if let image = own[["image"]]?.scalar {
        long = long.setting("image", to: .text(variables.expanding(image[...])))
      }
      for key in ["mem_limit", "cpus", "deploy", "ulimits", "extra_hosts"] {
        long = long.changing([key]) { $0.expanding(variables) } ?? long
      }
      var ports: [JSON5Value] = []
      for (_, port) in own[["ports"]]?.children ?? [] {
        let parts: [String?] = [
          port[["published"]]?.scalar, port[["target"]]?.scalar ?? port.scalar,
        ]
        let text: String = parts.compactMap(\.self).joined(separator: ":")
        ports.append(try Self.port(variables.expanding(text[...]), of: name))
      }
      let volumes: [JSON5Value] = (own[["volumes"]]?.children ?? []).map { (_, volume) in
        volume.scalar.map { Self.volume(variables.expanding($0[...])) } ?? volume
      }
      long = long.setting("ports", to: .list(ports)).setting("volumes", to: .list(volumes))
      (written, resolved) = (written.setting(name, to: own), resolved.setting(name, to: long))
    }
    self.init(
      resolved: document.setting("services", to: resolved),
      written: document.setting("services", to: written), folder: folder,
      variableFiles: variableFiles)
  }

  /// A port that Docker would choose is the server's own.
  private static func port(_ text: String, of service: String) throws(CommandFailure) -> JSON5Value
  {
    let parts: [Substring] = text.prefix { $0 != "/" }.split(
      separator: ":", omittingEmptySubsequences: false
    ).suffix(2).filter { !$0.isEmpty }
    let numbers: [UInt16] = parts.compactMap { UInt16($0.prefix { $0 != "-" }) }
    guard numbers.count == parts.count, let local = numbers.first, let target = numbers.last else {
      throw TestServices.failure(
        "\"\(text)\" in the ports of \(service) is no port", "write it as in 5432:5432")
    }
    return .object(of: [
      ("published", .integer(local == 0 ? target : local)), ("target", .integer(target)),
      ("protocol", .text(text.hasSuffix("/udp") ? "udp" : "tcp")),
    ])
  }

  private static func volume(_ text: String) -> JSON5Value {
    let parts: [String] = text.split(separator: ":").map(String.init)
    let source: String = parts.count > 1 ? parts[0] : ""
    return .object(of: [
      ("type", .text(source.first.map("./".contains) == true ? "bind" : "volume")),
      ("source", .text(source)), ("target", .text(parts.prefix(2).last ?? "")),
      ("read_only", .flag(parts.count > 2 && parts[2].split(separator: ",").contains("ro"))),
    ])
  }
}

extension JSON5Value {
  fileprivate func expanding(_ variables: ComposeVariables) -> JSON5Value {
    if case .string(let text) = kind { return .text(variables.expanding(text[...])) }
    return children.reduce(self) { all, child in
      all.changing([child.step]) { $0.expanding(variables) } ?? all
    }
  }
}

extension YAMLNode {
  /// All texts in it.
  var scalars: [YAMLNode] {
    if case .list(let items) = kind { return items.flatMap(\.scalars) }
    return text == nil ? members.flatMap(\.value.scalars) : [self]
  }

  /// Every scalar becomes a text, after a change.
  func json(_ change: (String) -> String) -> JSON5Value {
    switch kind {
    case .null: JSON5Value(made: .null)
    case .scalar: .text(change(value.text))
    case .list(let items): .list(items.map { $0.json(change) })
    case .mapping(let members):
      members.reduce(JSON5Value.object(of: [])) { $0.setting($1.key, to: $1.value.json(change)) }
    }
  }
}

import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryUserFiles
import Terminal
import Text

/// Reads a Compose file without `docker compose`, into the forms that `docker compose config` would print.
///
/// It replaces variables and writes out the short forms of ports and volumes. It refuses `include` and `extends`.
struct ComposeReader {
  /// The keys of a Compose service in which `${NAME}` is not replaced during the import, because Orrery replaces it
  /// each time it runs the service.
  private static let keysWithReferences: [String] = ["environment", "env_file"]
  /// The keys of a Compose file whose values are booleans, which YAML can also spell `yes` or `True`.
  private static let flags: Set<String> = [
    "privileged", "use_api_socket", "init", "stdin_open", "tty", "read_only", "disable", "nocopy",
    "external",
  ]
  /// The environment variable that overrides the project's name.
  private static let nameVariable: String = "COMPOSE_PROJECT_NAME"

  /// The absolute path of the project's folder.
  let folder: String
  /// The absolute paths of the `.env` files that supply the values for `${NAME}` in the Compose file.
  let variableFiles: [String]
  let caller: ImportCaller

  /// Parses and merges Compose files into JSON, with and without their variables replaced.
  ///
  /// With a `selection` of profiles, the result is the project as Compose would start it: checked, named, and without
  /// the services of inactive profiles. With nil, all services stay for the caller to pick from.
  func documents(of files: [String], selecting selection: ComposeSelection?) throws(CommandFailure)
    -> ComposeProject.Documents
  {
    var roots: [YAMLNode] = []
    for file in files {
      let bytes: [UInt8] = try caller.read(file)
      roots += try CommandFailure.rendering { () throws(ScenarioError) in
        try YAMLParser.documents(in: SourceText(bytes: bytes, file: file))
      }
      // The parser drops tags.
      guard
        files.count == 1
          || !String(decoding: bytes, as: UTF8.self).contains(/: +!(reset|override)\b/)
      else {
        throw caller.failure(
          "\(file) has !reset or !override, which only docker compose reads", "install that")
      }
    }
    let document: JSON5Value = roots.map { $0.json { $0 } }.reduce(.object(of: [])) {
      Self.merging($1, into: $0)
    }
    let extends: Bool = (document[["services"]]?.children ?? []).contains {
      $0.value[["extends"]] != nil
    }
    let advice: String =
      selection == nil
      ? "install that, or name the servers, as in --with postgres,redis"
      : "install that, or name a file with the output of docker compose config --format json"
    guard document[["include"]] == nil, !extends else {
      throw caller.failure(
        "\(files[0]) has include or extends, which only docker compose reads",
        advice)
    }
    guard let selection else { return try documents(of: document) }
    try check(document, at: files[0])
    try selection.requireProfiles(in: document, for: caller)
    let all: ComposeProject.Documents = try documents(of: document)
    caller.hint("note: there is no docker compose, so Orrery has read the Compose file itself")
    return (asStarted(selection.applied(to: all.resolved)), all.written)
  }

  /// Returns a parsed Compose file in two forms: with `${NAME}` replaced and ports and volumes in the long syntax, and
  /// as it was written.
  ///
  /// All scalars of `document` must be strings.
  func documents(of document: JSON5Value) throws(CommandFailure) -> ComposeProject.Documents {
    let variables: ComposeVariables = variables(of: document)
    var written: JSON5Value = .object(of: [])
    var resolved: JSON5Value = .object(of: [])
    for (name, keys) in document[["services"]]?.children ?? [] {
      let own: JSON5Value =
        keys.changing(["env_file"]) { $0.scalar == nil ? $0 : .list([$0]) } ?? keys
      // `ComposeService` splits commands from their written form, with the references whole.
      var service: JSON5Value = own.removing(["command", "entrypoint"])
      for (key, value) in service.children where !Self.keysWithReferences.contains(key) {
        service = service.setting(key, to: Self.resolving(value, under: key, with: variables))
      }
      var ports: [JSON5Value] = []
      for (_, port) in service[["ports"]]?.children ?? [] {
        ports += try self.ports(port, of: name)
      }
      let volumes: [JSON5Value] = (service[["volumes"]]?.children ?? []).map {
        $0.value.scalar.map(Self.volume) ?? $0.value
      }
      service = service.setting("ports", to: .list(ports)).setting("volumes", to: .list(volumes))
      written = written.setting(name, to: own)
      resolved = resolved.setting(name, to: service)
    }
    let rest: JSON5Value = Self.resolving(
      document.removing(["services"]), under: "", with: variables)
    return (rest.setting("services", to: resolved), document.setting("services", to: written))
  }

  /// Returns the values for the `${NAME}` references in a Compose file, from the `.env` files and the user's shell,
  /// which overrides them.
  private func variables(of document: JSON5Value) -> ComposeVariables {
    var variables: ComposeVariables = ComposeVariables(
      inheriting: ComposeVariables.names(in: JSON5Writer.line(document)) + [Self.nameVariable])
    for path in variableFiles { _ = variables.read(path) }
    return variables
  }

  /// Fails, as Compose does, if a service has neither `image` nor `build`, or if a required variable (`${NAME:?}`) is
  /// unset.
  ///
  /// Orrery's YAML parser is lenient, so many a typo shows up only as a service without an image.
  private func check(_ document: JSON5Value, at path: String) throws(CommandFailure) {
    for (name, keys) in document[["services"]]?.children ?? []
    where keys[["image"]]?.scalar == nil && keys[["build"]] == nil {
      throw caller.failure("the service \(name) of \(path) has neither an image nor a build")
    }
    if let name = variables(of: document).missingName(in: JSON5Writer.line(document)) {
      throw caller.failure(
        "\(path) requires the variable \(name)", "set it in your shell or in .env")
    }
  }

  /// Returns a parsed Compose file with what Compose would infer added: the project's name, and a `depends_on` entry
  /// for each of a service's `links`.
  private func asStarted(_ project: JSON5Value) -> JSON5Value {
    let given: String? = variables(of: project)[Self.nameVariable] ?? project[["name"]]?.scalar
    let name: String = (given ?? folder.fileName).lowercased().filter {
      $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0))
    }
    var services: JSON5Value = .object(of: [])
    for (service, keys) in project[["services"]]?.children ?? [] {
      var needs: JSON5Value = .object(of: [])
      for link in keys[["links"]]?.scalars ?? [] {
        needs = needs.setting(String(link.prefix { $0 != ":" }), to: .object(of: []))
      }
      for (step, value) in keys[["depends_on"]]?.children ?? [] {
        needs = needs.setting(
          value.scalar ?? step, to: value.scalar == nil ? value : .object(of: []))
      }
      // An empty list would count as a setting that the user wrote.
      let empty: [String] = ["ports", "volumes"].filter { keys[[$0]]?.children.isEmpty == true }
      services = services.setting(
        service, to: keys.removing(empty).setting("depends_on", to: needs))
    }
    return project.setting("services", to: services)
      .setting("name", to: .text(String(name.drop(while: "-_".contains))))
  }

  /// Returns part of a Compose file with `${NAME}` replaced in all strings, and the values of boolean keys such as
  /// `tty: yes` turned into booleans.
  private static func resolving(
    _ value: JSON5Value, under key: String, with variables: ComposeVariables
  ) -> JSON5Value {
    guard case .string(let written) = value.kind else {
      return value.children.reduce(value) { all, child in
        all.changing([child.step]) { resolving($0, under: child.step, with: variables) } ?? all
      }
    }
    let text: String = variables.expanding(written[...])
    guard flags.contains(key) else { return .text(text) }
    return .flag(["true", "yes", "y", "on"].contains(text.lowercased()))
  }

  /// Expands one entry of a Compose service's `ports`, such as `8000-8002:80-82`, into an object in Compose's long
  /// syntax for each port.
  ///
  /// Where Docker would pick a random host port, the container's port is used.
  private func ports(_ entry: JSON5Value, of service: String) throws(CommandFailure) -> [JSON5Value]
  {
    let fields: [String?] = [
      entry[["published"]]?.scalar, entry[["target"]]?.scalar ?? entry.scalar,
    ]
    let text: String = fields.compactMap(\.self).joined(separator: ":")
    let parts: [Substring] = text.prefix { $0 != "/" }.split(
      separator: ":", omittingEmptySubsequences: false
    ).suffix(2).filter { !$0.isEmpty }
    let ranges: [ClosedRange<UInt16>] = parts.compactMap(Self.portRange)
    guard ranges.count == parts.count, let published = ranges.first, let targets = ranges.last
    else {
      throw caller.failure(
        "\"\(text)\" in the ports of \(service) is no port", "write it as in 5432:5432")
    }
    let isUDP: Bool = text.hasSuffix("/udp") || entry[["protocol"]]?.scalar == "udp"
    return zip(published, targets).map { local, target in
      .object(of: [
        ("published", .integer(local == 0 ? target : local)), ("target", .integer(target)),
        ("protocol", .text(isUDP ? "udp" : "tcp")),
      ])
    }
  }

  /// Parses a port or a range of ports, such as `80` or `8000-8002`; returns nil for any other text.
  private static func portRange(_ text: Substring) -> ClosedRange<UInt16>? {
    let ends: [Substring] = text.split(
      separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
    guard let first = UInt16(ends[0]), let last = UInt16(ends[ends.count - 1]), first <= last
    else { return nil }
    return first...last
  }

  /// Expands a volume of the form `TARGET` or `SOURCE:TARGET[:OPTIONS]` to Compose's long syntax.
  static func volume(_ text: String) -> JSON5Value {
    let parts: [String] = text.split(separator: ":").map(String.init)
    var source: String = parts.count > 1 ? parts[0] : ""
    if source == "~" || source.hasPrefix("~/"), let home = UserEnvironment.value(of: "HOME") {
      source = home + source.dropFirst()
    }
    let options: [Substring] = parts.count > 2 ? parts[2].split(separator: ",") : []
    return .object(of: [
      ("type", .text(source.first.map("./~".contains) == true ? "bind" : "volume")),
      ("source", .text(source)), ("target", .text(parts.prefix(2).last ?? "")),
      ("read_only", .flag(options.contains("ro"))),
      ("volume", .object(of: [("nocopy", .flag(options.contains("nocopy")))])),
    ])
  }
}

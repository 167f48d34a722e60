import OrreryImages
import OrreryPlatform
import Supervisor
import Terminal
import Text

/// A project as `docker compose config` describes it.
struct ComposeProject {
  /// With all variables replaced, and all short forms written out.
  let resolved: JSON5Value
  /// With references in place of the values of variables, which may be secret.
  let written: JSON5Value
  /// Absolute.
  let folder: String
  /// The files that have those values.
  private(set) var variableFiles: [String] = []
  /// What those set, if the project came as JSON, where only a value itself tells that it is from there.
  private var known: [(name: String, text: String)] = []
  var isOfWorkflow: Bool = false

  init(resolved: JSON5Value, written: JSON5Value, folder: String, variableFiles: [String]) {
    (self.resolved, self.written) = (resolved, written)
    (self.folder, self.variableFiles) = (folder, variableFiles)
  }

  static func isFile(_ path: String) -> Bool {
    [".yaml", ".yml", ".json"].contains(where: path.hasSuffix)
  }

  init(_ paths: [String], selecting selection: Selection = Selection()) throws(CommandFailure) {
    let bytes: [UInt8] = try ScenarioFile.read(paths[0])
    let home: String =
      URL(fileURLWithPath: paths[0]).standardizedFileURL.deletingLastPathComponent().path
    folder = home
    for path in selection.variableFiles { _ = try ScenarioFile.read(path) }
    let chosen: [String] = selection.variableFiles.map {
      URL(fileURLWithPath: $0).standardizedFileURL.path
    }
    guard paths.count == 1, paths[0].hasSuffix(".json") else {
      let files: [String] = paths + Self.override(of: paths)
      let command: [String] =
        try Self.compose() + files.flatMap { ["-f", $0] } + chosen.flatMap { ["--env-file", $0] }
      let config: [String] = ["config", "--format", "json"]
      let all: JSON5Value = try Self.answer(to: command + config + ["--no-interpolate"])
      try Self.require(selection.profiles, in: all)
      let profiles: [String] =
        selection.profiles + (all[["services", selection.test ?? "", "profiles"]]?.scalars ?? [])
      written = all
      resolved = try Self.answer(to: command + profiles.map { "--profile=\($0)" } + config)
      let own: [String] = chosen.isEmpty ? [home + "/.env"].filter(ScenarioFile.isFile) : chosen
      let included: [String] = files.flatMap { Self.includedVariableFiles(of: $0, in: home) }
      variableFiles = (included.filter { !own.contains($0) } + own).map(relative)
      return
    }
    written = try Self.document(bytes, named: paths[0])
    try Self.require(selection.profiles, in: written)
    resolved = Self.selecting(selection, of: written)
    try learnValues(in: chosen)
  }

  /// Reads some files, or else the `.env` files beside the project.
  private mutating func learnValues(in chosen: [String]) throws(CommandFailure) {
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    var variables: ComposeVariables = ComposeVariables()
    let beside: [String] = names.filter {
      ComposeVariables.isFile(named: $0[...])
        && ![".example", ".sample"].contains(where: $0.hasSuffix)
        && ScenarioFile.isFile("\(folder)/\($0)")
    }
    variableFiles = chosen.isEmpty ? beside.sorted() : chosen.map(relative)
    known = variableFiles.flatMap { variables.read(absolute($0)) ?? [] }
    if !chosen.isEmpty { known.removeAll { variables[$0.name] != $0.text } }
    if let twice = known.first(where: { variables[$0.name] != $0.text }) {
      throw CommandFailure(
        badInput:
          "\(Program.name) new: the .env files give \(PrintableText(twice.name)) two values\n"
          + "  name the Compose file itself, which says where each belongs\n")
    }
    known.sort { $0.text.count > $1.text.count }
  }

  /// Compose merges it into a file with a default name, but not once that is named with `-f`.
  static func override(of paths: [String]) -> [String] {
    guard paths.count == 1,
      let stem = paths[0].wholeMatch(of: /((?:.*\/)?(?:docker-)?compose)\.ya?ml/)?.1
    else { return [] }
    return Array(
      ["yml", "yaml"].map { "\(stem).override.\($0)" }.filter(ScenarioFile.isFile).prefix(1))
  }

  static func compose() throws(CommandFailure) -> [String] {
    let all: [[String]] = [["docker", "compose"], ["docker-compose"]]
    if let found = all.first(where: { (try? MachineTool.output(of: $0 + ["version"])) != nil }) {
      return found
    }
    throw CommandFailure(
      badInput: "\(Program.name) new: reading a Compose file needs docker compose, but no engine\n"
        + "  install it, or name a file with the output of\n  docker compose config --format json\n"
    )
  }

  private static func answer(to command: [String]) throws(CommandFailure) -> JSON5Value {
    let bytes: [UInt8]
    do throws(ImageError) {
      bytes = try MachineTool.output(of: command)
    } catch {
      throw CommandFailure(badInput: "\(Program.name) new: \(PrintableText(error.description))\n")
    }
    return try document(bytes, named: "docker compose config")
  }

  private static func document(_ bytes: [UInt8], named name: String) throws(CommandFailure)
    -> JSON5Value
  {
    try ScenarioFile.translating { () throws(ScenarioError) in
      let source: SourceText = try SourceText(bytes: bytes, file: name)
      let document: JSON5Value = try JSON5Parser.parse(source)
      var top: StrictObject = try StrictValue(document, label: "a project", in: source).peek()
      var services: StrictObject = try top.required("services").peek()
      for name in services.keys { _ = try services.required(name).peek() }
      return document
    }
  }

  var name: String { resolved[["name"]]?.scalar ?? "compose" }

  /// A text with references in place of the values from `.env` files; a short one counts only under its own name.
  func concealing(_ text: String, named name: String? = nil) -> String {
    let spelled = { (value: String) -> String in value.replacing("$", with: "$$") }
    if let same = known.first(where: { $0.name == name && spelled($0.text) == text }) {
      return "${\(same.name)}"
    }
    var (done, rest): (String, Substring) = ("", text[...])
    let long: [(name: String, text: String)] = known.filter { $0.text.count >= 4 }.map {
      ($0.name, spelled($0.text))
    }
    while !rest.isEmpty {
      let match: (name: String, text: String)? = long.first { rest.hasPrefix($0.text) }
      let length: Int = match?.text.count ?? (rest.hasPrefix("$$") ? 2 : 1)
      done += match.map { "${\($0.name)}" } ?? String(rest.prefix(length))
      rest = rest.dropFirst(length)
    }
    return done
  }

  /// A path as the scenario names it: relative, unless it has nothing to do with the project.
  func relative(_ path: String) -> String {
    let (own, other) = (folder.split(separator: "/"), path.split(separator: "/"))
    let shared: Int = zip(own, other).prefix { $0 == $1 }.count
    guard path.hasPrefix("/"), shared > 0, own.count - shared <= 3 else { return path }
    let parts: [Substring] =
      Array(repeating: "..", count: own.count - shared) + Array(other[shared...])
    return parts.isEmpty ? "." : parts.joined(separator: "/")
  }

  func absolute(_ path: String) -> String { path.hasPrefix("/") ? path : "\(folder)/\(path)" }
}

extension JSON5Value {
  /// A text, a number or a flag, as a text.
  var scalar: String? {
    switch kind {
    case .string(let text): text
    case .integer, .decimal, .boolean: JSON5Writer.line(self)
    default: nil
    }
  }

  var scalars: [String] { children.compactMap(\.value.scalar) }
}

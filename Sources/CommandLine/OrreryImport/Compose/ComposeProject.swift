import OrreryBase
import OrreryImages
import OrreryPlatform
import OrreryUserFiles
import Supervisor
import Terminal
package import Text

/// A Compose project, in the form in which `docker compose config` prints it.
struct ComposeProject {
  /// A parsed Compose file in two forms: `resolved` has its variables replaced by their values, and `written` still has
  /// references such as `${NAME}`.
  typealias Documents = (resolved: JSON5Value, written: JSON5Value)

  /// The most services that a Compose file may have to be imported; each needs at least one machine on the simulated
  /// network.
  private static let mostServices: Int = 250
  /// The fewest characters that a `.env` variable's value must have for `concealing` to replace it with `${NAME}`
  /// inside a longer string.
  ///
  /// Shorter values would match by chance.
  private static let shortestConcealedValue: Int = 4
  /// The most `..` steps in a path that is written relative to the Compose project's folder; a file that is further
  /// away keeps its absolute path.
  private static let mostParentSteps: Int = 3

  /// The Compose file as JSON, with `${NAME}` replaced by its value, and short forms such as the port `"80:80"`
  /// expanded to the long syntax.
  let resolved: JSON5Value
  /// The Compose file as JSON, with references such as `${NAME}` left in, since the values of variables may be secret.
  let written: JSON5Value
  /// The absolute path of the project's folder.
  let folder: String
  /// The `.env` files that give the project's variables their values.
  private(set) var variableFiles: [String] = []
  /// The variables of the `.env` files, longest value first, which `concealing` turns back into `${NAME}` to keep
  /// secrets out of generated files.
  ///
  /// It is empty unless the input was the JSON output of `docker compose config`, which has values in place of
  /// references.
  private var known: [(name: String, text: String)] = []

  init(resolved: JSON5Value, written: JSON5Value, folder: String, variableFiles: [String]) {
    self.resolved = resolved
    self.written = written
    self.folder = folder
    self.variableFiles = variableFiles
  }

  /// Reads a project from Compose files, or from one file with the output of `docker compose config`.
  ///
  /// Compose files go through `docker compose` if that is installed, since only it knows the whole format. Otherwise
  /// Orrery's YAML reader takes them. `selection` is nil if the caller picks services by name, as `--with` does.
  init(_ paths: [String], selecting selection: ComposeSelection?, for caller: ImportCaller)
    throws(CommandFailure)
  {
    precondition(!paths.isEmpty, "a project has a file")
    let bytes: [UInt8] = try caller.read(paths[0])
    let folder: String =
      URL(fileURLWithPath: paths[0]).standardizedFileURL.deletingLastPathComponent().path
    let choice: ComposeSelection = selection ?? ComposeSelection()
    for path in choice.variableFiles { _ = try caller.read(path) }
    let chosen: [String] = choice.variableFiles.map {
      URL(fileURLWithPath: $0).standardizedFileURL.path
    }
    if paths.count == 1, paths[0].hasSuffix(".json") {
      let document: JSON5Value = try Self.document(bytes, named: paths[0])
      try choice.requireProfiles(in: document, for: caller)
      // Without a choice of profiles, the command that printed the file has made its own.
      self.init(
        resolved: choice.profiles.isEmpty ? document : choice.applied(to: document),
        written: document, folder: folder, variableFiles: [])
      try learnValues(in: chosen, for: caller)
      return
    }
    let files: [String] = paths + Self.override(of: paths)
    let own: [String] = chosen.isEmpty ? [folder + "/.env"].filter(UserPath.isFile) : chosen
    let included: [String] = files.flatMap {
      Self.includedVariableFiles(of: $0, in: folder, for: caller)
    }
    try Self.requireText(inFilesAt: own + included, for: caller)
    let documents: Documents
    if let compose = Self.installedCompose {
      let command: [String] =
        compose + files.flatMap { ["-f", $0] } + chosen.flatMap { ["--env-file", $0] }
      documents = try Self.documents(
        printedBy: command, selecting: selection ?? ComposeSelection(profiles: ["*"]), for: caller)
    } else {
      documents = try ComposeReader(folder: folder, variableFiles: own, caller: caller)
        .documents(of: files, selecting: selection)
    }
    self.init(
      resolved: documents.resolved, written: documents.written, folder: folder, variableFiles: [])
    variableFiles = (included.filter { !own.contains($0) } + own).map(relative)
  }

  /// Returns the services that have at least one replica, each after those on which it depends.
  func servicesInStartOrder(for caller: ImportCaller) throws(CommandFailure) -> [ComposeService] {
    let names: [String] = resolved[["services"]]?.children.map(\.step) ?? []
    guard (1...Self.mostServices).contains(names.count) else {
      throw caller.failure("the project must have 1 to \(Self.mostServices) services")
    }
    var rest: [ComposeService] = names.map { ComposeService($0, of: self) }.filter {
      $0.replicas > 0
    }
    var ordered: [ComposeService] = []
    while let next = rest.firstIndex(where: {
      Set($0.dependencies.map(\.name)).isDisjoint(with: rest.lazy.map(\.name))
    }) {
      ordered.append(rest.remove(at: next))
    }
    try caller.refuse(rest.map(\.name), because: "these services depend on each other")
    return ordered
  }

  /// Loads the variables of the `.env` files into `known`, so that their values can be kept out of generated files.
  ///
  /// It reads the files in `chosen`, or if there are none, those in the Compose project's folder.
  private mutating func learnValues(in chosen: [String], for caller: ImportCaller)
    throws(CommandFailure)
  {
    let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    var variables: ComposeVariables = ComposeVariables()
    let beside: [String] = names.filter {
      ComposeVariables.isFile(named: $0)
        && ![".example", ".sample"].contains(where: $0.hasSuffix)
        && UserPath.isFile("\(folder)/\($0)")
    }
    variableFiles = chosen.isEmpty ? beside.sorted() : chosen.map(relative)
    try Self.requireText(inFilesAt: variableFiles.map(absolute), for: caller)
    known = variableFiles.flatMap { variables.read(absolute($0)) ?? [] }
    if !chosen.isEmpty { known.removeAll { variables[$0.name] != $0.text } }
    if let twice = known.first(where: { variables[$0.name] != $0.text }) {
      throw CommandFailure(
        badInput:
          "\(caller.name): the .env files give \(PrintableText(twice.name)) two values\n"
          + "  name the Compose file itself, which says where each belongs\n")
    }
    known.sort { $0.text.count > $1.text.count }
  }

  /// Refuses a `.env` file that cannot be decoded, whose variables would otherwise count as unset.
  private static func requireText(inFilesAt paths: [String], for caller: ImportCaller)
    throws(CommandFailure)
  {
    for path in paths {
      guard let cause = ComposeVariables.complaint(aboutFileAt: path) else { continue }
      throw caller.failure("\(path) \(cause)", FileText.Refusal.cure)
    }
  }

  /// Returns the `compose.override.yaml` beside a Compose file with a default name, if there is one.
  ///
  /// Compose merges that file by itself only if no file is named with `-f`, as Orrery must do.
  private static func override(of paths: [String]) -> [String] {
    guard paths.count == 1,
      let stem = paths[0].wholeMatch(of: /((?:.*\/)?(?:docker-)?compose)\.ya?ml/)?.1
    else { return [] }
    return Array(
      ["yml", "yaml"].map { "\(stem).override.\($0)" }.filter(UserPath.isFile).prefix(1))
  }

  /// The command that starts Compose on this machine, `docker compose` or `docker-compose`; nil if it is not installed.
  private static var installedCompose: [String]? {
    let all: [[String]] = [["docker", "compose"], ["docker-compose"]]
    return all.first { (try? MachineTool.output(of: $0 + ["version"])) != nil }
  }

  /// Runs `docker compose config` twice, and returns the project as JSON both with `${NAME}` replaced by its value and
  /// with it left in.
  private static func documents(
    printedBy command: [String], selecting selection: ComposeSelection, for caller: ImportCaller
  ) throws(CommandFailure) -> Documents {
    let config: [String] = ["config", "--format", "json"]
    let written: JSON5Value = try output(of: command + config + ["--no-interpolate"], for: caller)
    try selection.requireProfiles(in: written, for: caller)
    let profiles: [String] = selection.activeProfiles(in: written).map { "--profile=\($0)" }
    return (try output(of: command + profiles + config, for: caller), written)
  }

  private static func output(of command: [String], for caller: ImportCaller) throws(CommandFailure)
    -> JSON5Value
  {
    let bytes: [UInt8]
    do throws(ImageError) {
      bytes = try MachineTool.output(of: command)
    } catch {
      throw CommandFailure(badInput: "\(caller.name): \(PrintableText(error.description))\n")
    }
    return try document(bytes, named: "docker compose config")
  }

  /// Parses the JSON that `docker compose config` prints, and checks that it and each of its services is an object.
  private static func document(_ bytes: [UInt8], named name: String) throws(CommandFailure)
    -> JSON5Value
  {
    try CommandFailure.rendering { () throws(ScenarioError) in
      let source: SourceText = try SourceText(bytes: bytes, file: name)
      let document: JSON5Value = try JSON5Parser.parse(source)
      var top: StrictObject = try StrictValue(document, label: "a project", in: source).peek()
      var services: StrictObject = try top.required("services").peek()
      for name in services.keys { _ = try services.required(name).peek() }
      return document
    }
  }

  /// The profiles that `COMPOSE_PROFILES` turns on, in the user's shell or in `.env`.
  var profilesOfVariables: [String] {
    var variables: ComposeVariables = ComposeVariables(inheriting: ["COMPOSE_PROFILES"])
    for path in variableFiles { _ = variables.read(absolute(path)) }
    return (variables["COMPOSE_PROFILES"] ?? "").split(separator: ",").map { String($0).trimmed }
  }

  var name: String { resolved[["name"]]?.scalar ?? "compose" }

  /// Replaces values from `.env` files within `text` by references such as `${PASSWORD}`, so that no secret reaches the
  /// generated scenario file.
  ///
  /// A short value is replaced only if it is the whole text and `name` is the name of its variable.
  func concealing(_ text: String, named name: String? = nil) -> String {
    let spelled = { (value: String) -> String in value.replacing("$", with: "$$") }
    if let same = known.first(where: { $0.name == name && spelled($0.text) == text }) {
      return "${\(same.name)}"
    }
    var (done, rest): (String, Substring) = ("", text[...])
    let long: [(name: String, text: String)] = known.filter {
      $0.text.count >= Self.shortestConcealedValue
    }.map {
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

  /// Rewrites an absolute path as one relative to the Compose project's folder; a path far outside that folder stays
  /// absolute.
  func relative(_ path: String) -> String {
    let (own, other) = (folder.split(separator: "/"), path.split(separator: "/"))
    let shared: Int = zip(own, other).prefix { $0 == $1 }.count
    guard path.hasPrefix("/"), shared > 0, own.count - shared <= Self.mostParentSteps else {
      return path
    }
    let parts: [Substring] =
      Array(repeating: "..", count: own.count - shared) + Array(other[shared...])
    return parts.isEmpty ? "." : parts.joined(separator: "/")
  }

  func absolute(_ path: String) -> String { path.hasPrefix("/") ? path : "\(folder)/\(path)" }
}

extension JSON5Value {
  /// The text of a string, a number or a boolean; nil for any other value.
  package var scalar: String? {
    switch kind {
    case .string(let text): text
    case .integer, .decimal, .boolean: JSON5Writer.line(self)
    default: nil
    }
  }

  /// The texts of the strings, numbers and booleans directly within this list or object.
  var scalars: [String] { children.compactMap(\.value.scalar) }
}

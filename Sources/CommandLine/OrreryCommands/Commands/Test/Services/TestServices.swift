import Exploration
import OrreryLinux
import OrreryPlatform
import OrreryServers
import Scenarios
import Simulation
import Terminal
import Text

/// The servers that `--with` names, as the scenario around a test command.
struct TestServices {
  typealias Variable = (name: String, text: String)

  /// Loopback keeps the order of all connections, and its round trip takes about 100 µs.
  private static let loopback: JSON5Value = .object(of: [
    ("delay", .text("50us")), ("order", .text("fifo")),
  ])

  /// The keys of `system.options` besides the roles' programs.
  var options: JSON5Value = .object(of: [])
  private var roles: JSON5Value = .object(of: [])
  private var programs: JSON5Value = .object(of: [])
  private var environment: JSON5Value = .object(of: [])

  /// `text` is a list of servers, or a file; after a colon, that may have a list of choices.
  init(_ text: String, for command: [String], in context: CommandContext) throws(CommandFailure) {
    let path: String = ScenarioFile.isFile(text) ? text : String(text.prefix { $0 != ":" })
    let choices: [String] = text.dropFirst(path.count + 1).split(separator: ",").map(String.init)
    // A project may well have a script `redis`.
    guard path.contains(where: "./".contains) else {
      for name in text.split(separator: ",", omittingEmptySubsequences: false) {
        try add(serverNamed: String(name.withoutBlanks))
      }
      return
    }
    let bytes: [UInt8] = try ScenarioFile.read(path)
    let source: SourceText = try ScenarioFile.translating { () throws(ScenarioError) in
      try SourceText(bytes: bytes, file: path)
    }
    let json: JSON5Value? = try? JSON5Parser.parse(source)
    if path.hasSuffix(".json5") || json?[["system"]] != nil {
      guard choices.isEmpty else { throw Self.failure("a scenario takes nothing after a colon") }
      try add(scenario: context.product.scenarioToInspect(path), written: json)
      return
    }
    let root: YAMLNode? = try ScenarioFile.translating { () throws(ScenarioError) in
      try YAMLParser.documents(in: source).first
    }
    if let root, root["jobs"] != nil {
      let job: WorkflowJob = try WorkflowJob(in: root, at: path, choosing: choices)
      add(job.environment(of: command))
      try add(try job.project(), only: [], in: context)
    } else if let root, root["services"] ?? root["include"] != nil {
      try add(try ComposeProject(at: path, parsedAs: root), only: choices, in: context)
    } else {
      throw Self.failure(
        "\(path) is no scenario, Compose file or GitHub workflow",
        "it has none of the keys system, services and jobs")
    }
  }

  var scenario: JSON5Value {
    .object(of: [
      (
        "system",
        .object(of: [
          ("protocol", .text("programs")), ("roles", roles),
          ("options", options.setting("programs", to: programs)),
        ])
      ), ("network", Self.loopback), ("clients", .object(of: [("env", environment)])),
    ])
  }

  /// The ports of `localhost` that lead to a server.
  var publishedPorts: [String] {
    programs.children.flatMap { $0.value[["publish"]]?.scalars ?? [] }.map {
      String($0.prefix { $0 != ":" })
    }
  }

  static func failure(_ complaint: String, _ advice: String...) -> CommandFailure {
    let lines: [String] = (["\(Program.name) test: \(complaint)"] + advice.filter { !$0.isEmpty })
      .flatMap {
        TextLayout.wrap("\(PrintableText($0))", width: 78)
      }
    return CommandFailure(badInput: lines.joined(separator: "\n  ") + "\n")
  }

  /// Says where the run differs from what was asked for, so it is never left out.
  static func note(_ text: String) {
    let lines: [String] = TextLayout.wrap("note: \(PrintableText(text))", width: 78)
    StandardError.write(lines.joined(separator: "\n  ") + "\n")
  }

  mutating func add(role: String, count: JSON5Value = .integer(1), keys: JSON5Value) {
    roles = roles.setting(role, to: count)
    let own: JSON5Value =
      keys[["image"]] == nil ? keys : keys.setting("pull_policy", to: .text("never"))
    programs = programs.setting(role, to: own)
  }

  /// The first value of a name stays.
  mutating func add(_ variables: [Variable]) {
    for (name, text) in variables where Self.isSettable(name) {
      environment = environment.filled(with: [(name, .text(text))])
    }
  }

  static func isSettable(_ name: String) -> Bool {
    name.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil && !name.hasPrefix("LD_")
      && !["PATH", "BASH_ENV", "ENV"].contains(name)
  }

  /// Runs share the boot of a server that is dear to start; nil stands for an image.
  mutating func allowForStart(of kind: UsualServer?) {
    if let kind, [.redis, .valkey, .memcached].contains(kind) { return }
    options = options.setting("runs_per_boot", to: .integer(8))
    guard kind == nil || kind == .rabbitmq else { return }
    options = options.setting("ready_within", to: .text("120s"))
  }

  private mutating func add(serverNamed name: String) throws(CommandFailure) {
    guard let kind = UsualServer(named: name) else {
      let names: [String] = UsualServer.allCases.map(\.rawValue)
      throw Self.failure(
        "--with knows no server \"\(name)\"",
        Suggestion.hint(for: name, among: names)
          ?? "name some of \(names.joined(separator: ", ")); or the path of a file")
    }
    guard !publishedPorts.contains("\(kind.port)") else {
      throw Self.failure("--with names two servers for port \(kind.port)", "remove \(name)")
    }
    let server: InstalledServer = try InstalledServer(kind)
    if server.isOfOtherProduct { Self.note("the installed \(server.title) stands in for \(name)") }
    allowForStart(of: kind)
    let settings: ServerSettings = ServerSettings(of: kind)
    let port: JSON5Value = .list([.text("\(kind.port):\(kind.port)")])
    add(role: kind.rawValue, keys: server.keys(with: settings).setting("publish", to: port))
    add(settings.variablesOfClients(at: "\(kind.port)"))
  }

  private mutating func add(scenario file: ScenarioFile, written: JSON5Value?)
    throws(CommandFailure)
  {
    guard let folder = file.experiment.programs?.folder, let system = written?[["system"]],
      let own = system[["options"]], let all = own[["programs"]]?.children, !all.isEmpty
    else {
      throw Self.failure(
        "\(file.path) has no real servers", "--with takes a scenario of the protocol programs")
    }
    options = own.setting("folder", to: .text(MachineLinks.resolved(MachinePath.absolute(folder))))
    let isPublishing: Bool = all.contains { $0.value[["publish"]] != nil }
    for (role, count) in system[["roles"]]?.children ?? [] {
      var keys: JSON5Value = own[["programs", role]] ?? .object(of: [])
      if !isPublishing, let port = keys[["ready", "port"]]?.scalar, !publishedPorts.contains(port) {
        keys = keys.setting("publish", to: .list([.text("\(port):\(port)")]))
      }
      add(role: role, count: count, keys: keys)
    }
    add((written?[["clients", "env"]]?.children ?? []).map { ($0.step, $0.value.scalar ?? "") })
  }
}

import OrreryLinux
import OrreryPlatform
import OrreryServers
import Scenarios
package import Terminal
package import Text

/// Converts the value of `orrery test --with` into a scenario's servers, and the variables by which the user's tests
/// find them.
package struct ServicesImport {
  /// Loads a scenario file, and returns its path and the folder of its real servers, if it has any.
  package typealias ScenarioLoader = (String) throws(CommandFailure) -> (
    path: String, folder: String?
  )
  typealias Variable = (name: String, text: String)

  /// The settings of a network like loopback: packets keep their order, and a round trip takes 100 µs.
  private static let loopback: JSON5Value = .object(of: [
    ("delay", .text("50us")), ("order", .text("fifo")),
  ])

  /// How many runs start from snapshots of one boot, if a server is slow to start; a higher number tries fewer
  /// different boots.
  private static let runsPerBoot: Int = 8
  /// The time limit for starting (`ready_within`) of container images and RabbitMQ, which can need more than the
  /// default.
  private static let slowStartLimit: String = "120s"

  let caller: ImportCaller
  /// The scenario's `system.options`, without the key `programs`.
  var options: JSON5Value = .object(of: [])
  private var roles: JSON5Value = .object(of: [])
  private var programs: JSON5Value = .object(of: [])
  private var environment: JSON5Value = .object(of: [])

  /// Imports `text`, which is a list of servers or the path of a scenario, a Compose file or a GitHub workflow.
  ///
  /// After a colon, a path may have a list that chooses services, a job or values of a matrix.
  package init(
    _ text: String, around command: [String], for caller: ImportCaller, loading load: ScenarioLoader
  ) throws(CommandFailure) {
    self.caller = caller
    let path: String = UserPath.isFile(text) ? text : String(text.prefix { $0 != ":" })
    let choices: [String] = text.dropFirst(path.count + 1).split(separator: ",").map(String.init)
    // A project may well have a script `redis`.
    guard path.contains(where: "./".contains) else {
      for name in text.split(separator: ",", omittingEmptySubsequences: false) {
        try add(serverNamed: String(name.withoutBlanks))
      }
      return
    }
    let bytes: [UInt8] = try caller.read(path)
    let source: SourceText = try CommandFailure.rendering { () throws(ScenarioError) in
      try SourceText(bytes: bytes, file: path)
    }
    let json: JSON5Value? = try? JSON5Parser.parse(source)
    if path.hasSuffix(".json5") || json?[["system"]] != nil {
      guard choices.isEmpty else { throw caller.failure("a scenario takes nothing after a colon") }
      try add(scenario: load(path), written: json)
      return
    }
    let root: YAMLNode? = try CommandFailure.rendering { () throws(ScenarioError) in
      try YAMLParser.documents(in: source).first
    }
    if let root, root["jobs"] != nil {
      let job: WorkflowJob = try WorkflowJob(in: root, at: path, choosing: choices, for: caller)
      add(job.environment(of: command))
      try add(try job.project(), only: [])
    } else if let root, root["services"] ?? root["include"] != nil {
      try add(try ComposeProject([path], selecting: nil, for: caller), only: choices)
    } else {
      throw caller.failure(
        "\(path) is no scenario, Compose file or GitHub workflow",
        "it has none of the keys system, services and jobs")
    }
  }

  /// The keys of a scenario that describe the servers, the network to them, and the tests' variables.
  package var scenario: JSON5Value {
    .object(of: [
      (
        "system",
        .object(of: [
          ("protocol", .text("programs")), ("roles", roles),
          ("options", options.setting("programs", to: programs)),
        ])
      ), ("network", Self.loopback),
      ("clients", .object(of: [("env", environment), ("must_connect", .flag(true))])),
    ])
  }

  /// The ports of the tests' `localhost` that are forwarded to a server.
  var publishedPorts: [String] {
    programs.children.flatMap { $0.value[["publish"]]?.scalars ?? [] }.map {
      String($0.prefix { $0 != ":" })
    }
  }

  mutating func add(role: String, count: JSON5Value = .integer(1), keys: JSON5Value) {
    roles = roles.setting(role, to: count)
    let own: JSON5Value =
      keys[["image"]] == nil ? keys : keys.setting("pull_policy", to: .text("never"))
    programs = programs.setting(role, to: own)
  }

  /// Adds variables to the tests' environment; a variable that is already set keeps its value.
  mutating func add(_ variables: [Variable]) {
    for (name, text) in variables where Self.isSettable(name) {
      environment = environment.filled(with: [(name, .text(text))])
    }
  }

  /// Whether a variable may be copied from the user's file; those that decide which code a program loads may not.
  static func isSettable(_ name: String) -> Bool {
    name.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil && !name.hasPrefix("LD_")
      && !["PATH", "BASH_ENV", "ENV"].contains(name)
  }

  /// Lets runs share one boot, and allows more time for it, if a server is slow to start; `kind` is nil for an image.
  mutating func allowForStart(of kind: UsualServer?) {
    if let kind, [.redis, .valkey, .memcached].contains(kind) { return }
    options = options.setting("runs_per_boot", to: .integer(Self.runsPerBoot))
    guard kind == nil || kind == .rabbitmq else { return }
    options = options.setting("ready_within", to: .text(Self.slowStartLimit))
  }

  private mutating func add(serverNamed name: String) throws(CommandFailure) {
    guard let kind = UsualServer(named: name) else {
      let names: [String] = UsualServer.allCases.map(\.rawValue)
      throw caller.failure(
        "--with knows no server \"\(name)\"",
        Suggestion.hint(for: name, among: names)
          ?? "name some of \(names.joined(separator: ", ")); or the path of a file")
    }
    guard !publishedPorts.contains("\(kind.port)") else {
      throw caller.failure("--with names two servers for port \(kind.port)", "remove \(name)")
    }
    let server: InstalledServer = try InstalledServer(kind, for: caller)
    if server.isOfOtherProduct {
      caller.note("the installed \(server.title) stands in for \(name)")
    }
    allowForStart(of: kind)
    let settings: ServerSettings = ServerSettings(of: kind)
    let port: JSON5Value = .list([.text("\(kind.port):\(kind.port)")])
    add(role: kind.rawValue, keys: server.keys(with: settings).setting("publish", to: port))
    add(settings.variablesOfClients(at: "\(kind.port)"))
  }

  /// Adds the real servers of a scenario file, and the variables of its clients.
  private mutating func add(scenario file: (path: String, folder: String?), written: JSON5Value?)
    throws(CommandFailure)
  {
    guard let folder = file.folder, let system = written?[["system"]],
      let own = system[["options"]], let all = own[["programs"]]?.children, !all.isEmpty
    else {
      throw caller.failure(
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

import Determinism
import OrreryBase
import OrreryLinux
import OrreryPlatform
import OrreryServers
import OrreryUserFiles
import Scenarios
package import Terminal
import Text

/// Converts the argument of `orrery test --with`, such as `postgres,redis` or a Compose file, into the servers to
/// simulate for the user's tests.
///
/// The result is part of a scenario file, and includes the environment variables, such as `DATABASE_URL`, by which the
/// tests find the servers.
package struct ServicesImport {
  /// Loads an Orrery scenario file that `--with` names, and returns its path and the folder that its programs' relative
  /// paths start from.
  ///
  /// The folder is nil if the scenario runs only Orrery's built-in models, and no real programs.
  package typealias ScenarioLoader = (String) throws(CommandFailure) -> (
    path: String, folder: String?
  )
  typealias Variable = (name: String, text: String)

  /// The configuration of a simulated network that behaves like loopback: packets keep their order, and a round trip
  /// takes 100 µs.
  private static let loopback: JSON5Value = .object(of: [
    ("delay", .text("50us")), ("order", .text("fifo")),
  ])

  /// How many simulated runs resume from a snapshot of the same server start-up, for servers that are slow to start.
  ///
  /// A higher number saves time, but tests fewer different start-ups.
  private static let runsPerBoot: Int = 8
  /// The simulated time allowed for a container image, RabbitMQ or Kafka to become ready (the option `ready_within`),
  /// since they can need more than the default.
  private static let slowStartLimit: String = "120s"

  let caller: ImportCaller
  let choice: ServiceChoice
  /// The Compose services that are to start, in their order.
  var services: [ComposeService] = []
  /// Whether those are not the user's own choice, so that any may be left out which the tests do not need.
  var isChoosable: Bool = false
  var host: TestHost?
  /// The role that is being added, to which the next remarks belong.
  var subject: String?
  /// The keys of the tests, such as `env`.
  var clients: JSON5Value = .object(of: [("env", .object(of: []))])
  /// The cluster-wide options, such as `ready_within`, that become `system.options` in the generated scenario file;
  /// each server's own are in `programs`.
  var options: JSON5Value = .object(of: [])
  /// The services with `build:` that cannot run on this machine, each with the reason.
  var unstarted: [(name: String, reason: String)] = []
  /// The services that can run without those.
  var startableServices: [String] = []
  /// The Compose file or workflow that the servers come from.
  private(set) var sourceFile: String?
  /// The secrets of that file, and of those that it names.
  private(set) var secrets: FileSecrets?
  private var roles: JSON5Value = .object(of: [])
  private var programs: JSON5Value = .object(of: [])
  /// The texts of the options `stand_ins` and `not_carried_over`.
  private var remarks: [(key: String, text: String, role: String?)] = []

  /// Reads the servers that `text`, the argument of `--with`, names: a list such as `postgres,redis`, or the path of a
  /// Compose file, GitHub workflow or Orrery scenario file.
  ///
  /// After a colon, a path may have a list that chooses services, a job or values of a matrix, as in
  /// `compose.yaml:db,cache`.
  package init(
    _ text: String, around command: [String], choosing choice: ServiceChoice,
    for caller: ImportCaller, loading load: ScenarioLoader
  ) throws(CommandFailure) {
    (self.caller, self.choice) = (caller, choice)
    try read(text, around: command, loading: load)
    guard choice.host == nil || host != nil else {
      throw caller.failure("--in needs a Compose file in --with")
    }
  }

  private mutating func read(_ text: String, around command: [String], loading load: ScenarioLoader)
    throws(CommandFailure)
  {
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
    (sourceFile, secrets) = (path, FileSecrets(at: path))
    let root: YAMLNode? = try CommandFailure.rendering { () throws(ScenarioError) in
      try YAMLParser.documents(in: source).first
    }
    if let root, root["jobs"] != nil {
      let job: WorkflowJob = try WorkflowJob(in: root, at: path, choosing: choices, for: caller)
      let (variables, omissions): ([Variable], [String]) = job.environment(of: command)
      add(variables)
      add(omissions: omissions)
      try add(try job.project(), only: [], isOfWorkflow: true)
    } else if let root, root["services"] ?? root["include"] != nil {
      try add(
        try ComposeProject([path], selecting: nil, for: caller), only: choices, isOfWorkflow: false)
    } else {
      throw caller.failure(
        "\(path) is no scenario, Compose file or GitHub workflow",
        "it has none of the keys system, services and jobs")
    }
  }

  /// The result of the import, as part of the JSON of an Orrery scenario file: the servers, the network to them, and
  /// the tests' environment variables.
  var scenario: JSON5Value {
    let options: JSON5Value = remarks.reduce(options) { all, remark in
      all.setting(
        remark.key,
        to: .list(
          ((all[[remark.key]]?.scalars ?? []) + [remark.text]).withoutRepeats.map(JSON5Value.text)))
    }
    return .object(of: [
      (
        "system",
        .object(of: [
          ("protocol", .text("programs")), ("roles", roles),
          ("options", options.setting("programs", to: programs)),
        ])
      ), ("network", Self.loopback),
      ("clients", clients.setting("must_connect", to: .flag(true))),
    ])
  }

  /// The ports on `localhost` at which the user's tests reach the simulated servers, as with Docker's published ports.
  var publishedPorts: [String] {
    programs.children.flatMap { $0.value[["publish"]]?.scalars ?? [] }.map {
      String($0.prefix { $0 != ":" })
    }
  }

  /// The roles that have been added so far.
  var roleNames: [String] { roles.children.map(\.step) }

  mutating func add(role: String, count: JSON5Value = .integer(1), keys: JSON5Value) {
    roles = roles.setting(role, to: count)
    var own: JSON5Value =
      keys[["image"]] == nil ? keys : keys.setting("pull_policy", to: .text("never"))
    // A service that it depends on may not have been started.
    for key in ["after", "after_start"] where keys[[key]]?.children.isEmpty == false {
      let started: [String] = (keys[[key]]?.scalars ?? []).filter(
        services.isEmpty ? { _ in true } : roleNames.contains)
      own = own.setting(key, to: .list(started.map(JSON5Value.text)))
    }
    programs = programs.setting(role, to: own)
  }

  mutating func remove(roles names: [String]) {
    let (counts, all): (JSON5Value, JSON5Value) = (roles.removing(names), programs)
    (roles, programs) = (.object(of: []), .object(of: []))
    remarks.removeAll { $0.role.map(names.contains) == true }
    for (role, count) in counts.children {
      let keys: JSON5Value = all[[role]] ?? .object(of: [])
      add(
        role: role, count: count,
        keys: names.contains(keys[["network_of"]]?.scalar ?? "")
          ? keys.removing(["network_of"]) : keys)
    }
  }

  /// Lets a role start only when another is ready.
  mutating func delay(_ role: String, until other: String) {
    programs =
      programs.changing([role]) {
        $0.setting(
          "after", to: .list((($0[["after"]]?.scalars ?? []) + [other]).map(JSON5Value.text)))
      } ?? programs
  }

  var variableFiles: [String] { services.first?.project.variableFiles ?? [] }

  /// Why each service that is not started cannot run here.
  package var reasonsOfUnstarted: [String] { unstarted.map { "\($0.name): \($0.reason)" } }

  /// Adds environment variables, such as `DATABASE_URL`, for the user's test command; a variable that is already set
  /// keeps its value.
  mutating func add(_ variables: [Variable]) {
    for (name, text) in variables where Self.isSettable(name) {
      clients = clients.changing(["env"]) { $0.filled(with: [(name, .text(text))]) } ?? clients
    }
  }

  /// Why there can be no verdict, with what the user can do; nil if all services start.
  package var lackOfServices: String? {
    guard !unstarted.isEmpty, !isChoosable || roleNames.isEmpty else { return nil }
    let names: [String] = unstarted.map(\.name)
    let services: String = startableServices.joined(separator: ",")
    let choice: String = "\(ShellWord(sourceFile ?? "FILE")):\(services)"
    var advice: [String] = reasonsOfUnstarted
    advice.append("run docker compose build " + names.joined(separator: " "))
    if !startableServices.isEmpty { advice.append("or test the rest: --with \(choice)") }
    return caller.message("inconclusive, since \(Sentence.list(names)) cannot be started", advice)
  }

  /// Adds a sentence that says which program runs in place of one that the project names; each verdict repeats it.
  mutating func add(standIn text: String) { append([text], to: "stand_ins") }

  /// Adds settings of the project that the simulation lacks and that can change a result; each verdict names them.
  mutating func add(omissions: [String], of service: ComposeService? = nil) {
    append(omissions.map { $0 + (service.map { " (\($0.name))" } ?? "") }, to: "not_carried_over")
  }

  private mutating func append(_ texts: [String], to key: String) {
    remarks += texts.map { (key, "\(PrintableText($0))", subject) }
  }

  /// Whether an environment variable may be copied from a Compose file or workflow into the simulation.
  ///
  /// Those that decide which code a program loads, such as `PATH` and `LD_PRELOAD`, may not.
  static func isSettable(_ name: String) -> Bool {
    name.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil && !name.hasPrefix("LD_")
      && !["PATH", "BASH_ENV", "ENV"].contains(name)
  }

  /// Adjusts the options for a server that is slow to start, so that several runs resume from a snapshot of one
  /// start-up.
  ///
  /// RabbitMQ, Kafka and container images, for which `kind` is nil, also get more time to become ready.
  mutating func allowForStart(of kind: UsualServer?) {
    if let kind, [.redis, .valkey, .memcached].contains(kind) { return }
    options = options.setting("runs_per_boot", to: .integer(Self.runsPerBoot))
    guard kind == nil || kind == .rabbitmq || kind == .kafka else { return }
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
    let settings: ServerSettings = ServerSettings(of: kind)
    let keys: JSON5Value
    if kind == .kafka {
      keys = try KafkaDistribution(standingFor: nil, for: caller).keys(of: settings.broker)
    } else {
      let server: InstalledServer = try InstalledServer(kind, for: caller)
      if server.isOfOtherProduct {
        add(standIn: "the installed \(server.title) ran in place of \(name)")
      }
      keys = server.keys(with: settings)
    }
    allowForStart(of: kind)
    let port: JSON5Value = .list([.text("\(kind.port):\(kind.port)")])
    add(role: kind.rawValue, keys: keys.setting("publish", to: port))
    add(settings.variablesOfClients(at: "\(kind.port)"))
  }

  /// Copies the servers from an existing Orrery scenario file, and gives the user's tests the environment variables of
  /// that file's clients.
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

import Determinism
import OrreryDrivers
import OrreryImages
import OrreryLinux
import OrreryRunners
import ProtocolKit
import Supervisor
import Text

/// What the nodes of one role run, or the clients.
struct ServerProgram: Hashable, Sendable {
  struct Pair: Hashable, Sendable {
    let name: String
    let text: String
  }

  /// A port that clients reach on their own `localhost`.
  struct Published: Hashable, Sendable {
    let local: UInt16
    let port: UInt16
  }

  /// A project's own values for these are ignored, since they would send its assertions past Orrery.
  static let assertionVariables: [String] = [
    "ANTITHESIS_OUTPUT_DIR", "ANTITHESIS_SDK_LOCAL_OUTPUT",
  ]

  var command: [String] = []
  /// What starts in its place after a rolling upgrade.
  var upgrade: [String]?
  /// What prepares the node's directory, once.
  var setup: [String]?
  var environment: [Pair] = []
  /// The names of the user's variables that it gets; nil for those of the runtimes.
  var inherited: [String]?
  /// Whether it also gets the variables that make test runners name every test and ignore cached results.
  var hasRunnerVariables: Bool = false
  /// The order and the selection of tests that a run's seed has drawn for its runner; nil without variations.
  var suite: SuitePlan?
  var user: String = "orrery"
  /// Paths in the scenario's folder that are copied into the node's directory.
  var files: [String] = []
  /// The other folders of its disk, and the files that are copied to paths of their own.
  var layout: NodeLayout = NodeLayout()
  var readiness: Readiness = Readiness()
  /// The roles that must be ready before this one starts for the first time, and those that need only have started.
  var after: [String] = []
  var afterStart: [String] = []
  var isPreempted: Bool = true
  var restarts: Bool = false
  var restartsAfterSuccess: Bool = false
  var restartPolicy: RestartPolicy = RestartPolicy()
  /// What its main process gets at a graceful stop.
  var stopSignal: StopSignal?
  /// How long it then has, whatever the fault says.
  var grace: Nanoseconds?
  /// Marks, each with the text of the log lines that reach it.
  var marks: [Pair] = []
  var functionMarks: [BreakpointPlan.Mark] = []
  /// The text of the log line by which a node becomes the leader of its role.
  var leaderLine: String?
  var invariants: RoleInvariants = RoleInvariants()
  var actions: RoleActions = RoleActions()
  var service: OutsideService?

  var image: RoleImage?
  /// The key `workspace` of a server, which then stands for a container that is not built.
  var serverWorkspace: String?
  /// Whether it is a test program with the key `service`, whose variables are written as in Compose.
  var isInService: Bool = false
  /// Whether it reaches the published ports on its own `localhost`, as the clients do.
  var seesPublishedPorts: Bool = false
  var aliases: [String] = []
  /// The role whose network it shares.
  var networkOwner: String?
  var published: [Published] = []
  /// The paths of `env_file`, and what those set.
  var environmentFiles: [String] = []
  var fileEnvironment: [String] = []
  /// The user's files whose contents no output may show.
  var secretFiles: [String] = []
  /// What its commands and `env` refer to, if they are written as in Compose.
  var variables: ComposeVariables?
  var substitution: Substitution = Substitution()

  /// Whether it stands for an outside service.
  var isMock: Bool { service != nil }
  /// Whether it follows the conventions of Compose for variables, readiness and jobs.
  var isLikeContainer: Bool { image != nil || serverWorkspace != nil }
  /// All paths in the scenario's folder that are copied.
  var sources: [String] { files + layout.placements.filter { $0.content == nil }.map(\.source) }
  var commands: [[String]] {
    [command] + [upgrade, setup, image == nil ? readiness.command : nil].compactMap(\.self)
      + invariants.commands
  }

  /// Reads the keys that servers and clients share; a command of Orrery's own, or a test runner, needs no image.
  init(
    ofClient section: inout StrictObject, running own: [String]? = nil, hasWorkspace: Bool = false
  ) throws(ScenarioError) {
    image = try RoleImage(in: &section, layout: &layout)
    command = own ?? []
    if let image {
      command = try image.head + (section.optional("command")?.words() ?? [])
      user = try section.optional("user")?.text() ?? ""
    } else {
      if own == nil {
        command = try section.required("command", example: #"["./start.sh"]"#).command()
      }
      user =
        try section.optional(
          "user", otherwise: #"the image's user, or else a user named "\#(user)""#)?
        .userName() ?? user
    }
    try readVariables(in: &section, hasWorkspace: hasWorkspace)
    try section.optional("disk")?.addFolders(to: &layout)
    try section.readMounts(into: &layout)
    try section.readMachine(into: &layout)
    files = try section.optional("files")?.files(placingIn: &layout) ?? []
    try section.readProtections(into: &layout)
    secretFiles = try (section.optional("secret_files")?.words() ?? []) + layout.secretSources
    stopSignal = try section.optional("stop_signal", otherwise: "the image's, or else SIGTERM")?
      .choice(of: "signal")
    (marks, functionMarks) = try section.optional("marks")?.marks() ?? ([], [])
    networkOwner = try section.optional("network_of")?.text()
    layout.hostname = try section.optional("hostname", otherwise: "the node's name")?.hostName()
    aliases =
      try section.optional("aliases")?.list { (name) throws(ScenarioError) in try name.hostName() }
      ?? []
    guard let own, image != nil else { return }
    (image, command, user, layout) = (nil, own, "orrery", NodeLayout())
    (environment, environmentFiles, inherited, secretFiles) = ([], [], nil, [])
  }

  private mutating func readVariables(in section: inout StrictObject, hasWorkspace: Bool)
    throws(ScenarioError)
  {
    environment = try section.optional("env")?.variables(isForImage: image != nil) ?? []
    environment.removeAll { Self.assertionVariables.contains($0.name) }
    environmentFiles = try section.optional("env_file")?.words() ?? []
    if image == nil, !environmentFiles.isEmpty, !hasWorkspace {
      throw try section.required("env_file").failure(
        "env_file needs an image, or a server's workspace", hint: "use env or inherit")
    }
    inherited = try section.optional(
      "inherit", otherwise: "your shell's variables for language runtimes, such as PYTHONPATH")?
      .list { (name) throws(ScenarioError) in
        try name.inheritedName()
      }
  }

  init(ofServer section: inout StrictObject, on nodes: [NodeID], after roles: [String])
    throws(ScenarioError)
  {
    let exports: [VolumeExport]? = try section.optional("exports")?.exports()
    // The supervisor is the NFS server, for as long as some program runs on its node.
    let isIdle: Bool =
      exports != nil && !section.keys.contains { ["command", "image"].contains($0) }
    let workspace: StrictValue? = section.optional("workspace")
    try self.init(
      ofClient: &section, running: isIdle ? ["sleep", "infinity"] : nil,
      hasWorkspace: workspace != nil)
    serverWorkspace = try workspace?.text()
    layout.exports = exports ?? []
    let head: [String] = image?.head ?? []
    upgrade = (try section.optional("upgrade")?.command()).map { head + $0 }
    setup = (try section.optional("setup")?.command()).map { head.prefix(1) + $0 }
    readiness = try section.optional("ready")?.object(Readiness.init) ?? readiness
    service = try OutsideService(in: &section, listeningOn: readiness.port)
    after = try section.optional("after")?.roles(among: roles) ?? []
    afterStart = try section.optional("after_start")?.roles(among: roles) ?? []
    try readRestarts(in: &section)
    let preemption: RolePreemption = try section.value(
      "preemption", default: .text(RolePreemption.inherit.rawValue)
    )
    .preemption(ifTrue: .inherit, ifFalse: .exempt)
    isPreempted = preemption != .exempt
    grace = try section.optional(
      "stop_grace", otherwise: "set by the fault: 10 s for a graceful stop, 30 s for a deployment")?
      .duration()
    leaderLine = try section.optional("leader")?.text()
    invariants = try section.optional("invariants")?.object(RoleInvariants.init) ?? invariants
    actions = try RoleActions(&section, of: nodes)
    seesPublishedPorts = try section.value("published_on_localhost", default: .flag(false))
      .boolean()
    published =
      try section.optional("publish")?.list { (port) throws(ScenarioError) in
        try port.publishedPort()
      } ?? []
  }

  private mutating func readRestarts(in section: inout StrictObject) throws(ScenarioError) {
    let policy: RestartPolicy? = try section.optional("restart_policy")?.object(RestartPolicy.init)
    restartPolicy = policy ?? restartPolicy
    restarts =
      try section.optional("restart", otherwise: "true if there is a restart_policy")?.boolean()
      ?? (policy != nil)
    restartsAfterSuccess =
      try section.optional("restart_after_success", otherwise: "the value of restart")?.boolean()
      ?? restarts
  }

  /// One of its commands for a node, with `$NAME` and `${NAME}` replaced for the variables that it is given.
  func expand(_ written: [String], with given: [Pair], replies: Bool = false) -> ServerCommand {
    if let image {
      let own: [String] = written.trimmingPrefix(image.head.prefix(1)).map {
        interpolating($0, given)
      }
      let isMain: Bool = written == command || written == upgrade
      return command(
        ofImage: isMain ? image.completing(own) : own, with: given, for: written, replies: replies)
    }
    if serverWorkspace != nil {
      return command(ofImage: written.map { interpolating($0, given) }, with: given, for: written)
    }
    var all: [Pair] = given
    for pair in setVariables {
      let isOfCompose: Bool =
        isInService && !substitution.variables.contains { pair.text.has("{\($0.name)}") }
      all.append(
        Pair(
          name: pair.name,
          text: isOfCompose
            ? interpolating(pair.text, given) : substitution.apply(to: pair.text, with: all)))
    }
    return ServerCommand(
      written: written,
      words: HTTPClient.words(for: written)
        ?? adjusted(
          written.map { substitution.apply(to: $0, with: all) }, isMain: written == command),
      environment: addingRunnerVariables(
        to: ServerEnvironment.variables(inheriting: inherited) + fileEnvironment
          + all.map { "\($0.name)=\($0.text)" }), replies: replies)
  }

  /// Some words as they are; unless the scenario has written them, the permission for the image covers them.
  func command(
    ofImage words: [String], with given: [Pair], for written: [String]? = nil, replies: Bool = false
  )
    -> ServerCommand
  {
    let first: [String] =
      image == nil
      ? ServerEnvironment.variables(inheriting: inherited)
      : variables == nil ? ServerEnvironment.inherited(named: inherited ?? []) : []
    return ServerCommand(
      written: written ?? command, words: words.isEmpty ? [""] : words,
      environment: addingRunnerVariables(
        to: first + given.map { "\($0.name)=\($0.text)" } + fileEnvironment
          + setVariables.map { "\($0.name)=\(interpolating($0.text, given))" }), replies: replies)
  }

  /// Without those that Compose only passes on, and that stay unset if they are.
  private var setVariables: [Pair] {
    environment.filter { pair in
      pair.text != "${\(pair.name)-}" || variables.map { $0[pair.name] != nil } ?? true
    }
  }

  private func adjusted(_ words: [String], isMain: Bool) -> [String] {
    isMain ? suite?.adjusting(words) ?? words : words
  }

  /// Joins the runners' variables with the values in an environment, in which the later of two entries counts.
  private func addingRunnerVariables(to entries: [String]) -> [String] {
    let variables: [RunnerVariable] =
      (hasRunnerVariables ? RunnerCommands.variables : []) + (suite?.variables ?? [])
    guard !variables.isEmpty else { return entries }
    let own: EnvironmentChange = EnvironmentChange(setting: entries)
    let withheld: [String] = hasRunnerVariables ? RunnerCommands.withheldVariables : []
    return entries.filter { !withheld.contains($0.variableName) }
      + RunnerVariable.assignments(of: variables) {
        own.value(of: $0, inheriting: image == nil ? StoredVariables.value(of: $0) : nil)
      }
  }

  /// Its health check.
  func check(with given: [Pair]) -> ServerCommand {
    let own: [String] = readiness.command ?? []
    guard image != nil else { return expand(own, with: given) }
    return command(
      ofImage: readiness.imageCheck ?? own.map { interpolating($0, given) }, with: given)
  }

  private func interpolating(_ text: String, _ given: [Pair]) -> String {
    text.contains("$") ? (variables?.expanding(text[...]) ?? text).expanding(given) : text
  }
}

extension String {
  /// Any other variable is left for a shell to replace.
  func expanding(_ variables: [ServerProgram.Pair]) -> String {
    // A regular expression is compiled at each use.
    guard utf8.contains(UInt8(ascii: "$")) else { return self }
    return replacing(/\$(?:\{(\w+)\}|(\w+))/) { match in
      variables.last { $0.name == match.1 ?? match.2 ?? "" }?.text ?? String(match.0)
    }
  }

  /// Whether it has only ASCII letters, digits, underscores and some other characters, and no digit first.
  func isIdentifier(besides others: String = "") -> Bool {
    first?.isNumber == false
      && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || "_\(others)".contains($0) }
  }
}

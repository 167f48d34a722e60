import Determinism
import OrreryBase
import OrreryCapture
import OrreryDrivers
import OrreryLinux
import OrreryRunners
import OrrerySuites
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import SystemKit
import Text

/// A scenario of real servers: `system.options` and `clients`.
struct ServerOptions: Sendable {
  private struct Supervised: SupervisorOptions {
    var switching: Ratio = Self.usualSwitching
    var limits: ProgramLimits = ProgramLimits()
  }

  private(set) var cluster: ClusterShape
  /// One for each role of the cluster, the clients last; an `Observer` has none.
  var programs: [ServerProgram] = []
  @Boxed var plan: HostPlan = HostPlan()
  /// How long a server may take to be ready, and the cluster to serve again after the phases.
  private(set) var patience: Nanoseconds = .seconds(30)
  /// How long the servers run without faults between their readiness and time zero.
  private(set) var settling: Nanoseconds = .zero
  @Boxed private(set) var clients: ClientKind = .testPrograms
  /// Whether `clients.templates` is given; if not, test templates that go unrun leave a run undecided.
  private(set) var mentionsTemplates: Bool = false
  /// Whether the test programs are expected to connect to the servers of every role.
  private(set) var expectsConnections: Bool = false
  /// Nil unless the test program's tests assume healthy servers.
  @Boxed private(set) var ordinaryTests: OrdinaryTests?
  /// What judges the history that a test program writes.
  @Boxed private(set) var checker: HistoryCriterion?
  /// The nodes over which the clients are spread at first.
  private(set) var servers: [NodeID] = []
  /// The refusals that are no caveats.
  private(set) var acceptedRefusals: [String] = []
  /// How the simulation differs from the project that was imported.
  private(set) var deviations: [Caveat] = []
  private(set) var severity: WarningLevels = WarningLevels()
  private(set) var hostnames: [Hostname] = []
  private(set) var date: StartDate = StartDate()
  /// The links with a bandwidth that lasts.
  private(set) var rates: LinkRates
  private(set) var chaos: Nanoseconds
  /// When the quiet phase ends.
  private(set) var end: LocalTime
  @Boxed private(set) var control: ControlOptions
  /// The files in `variables`; nil without that key.
  private(set) var variableFiles: [String]?
  /// The file with the secrets to which the programs refer.
  private(set) var secretSource: String?
  /// What the seeds may vary about the machines; nil if they vary nothing.
  @Boxed private(set) var variations: VariationOptions?
  /// What the seed of one run has drawn of that.
  @Boxed var machine: VariedMachine?
  /// What tells the focused runs; nil if there can be none.
  @Boxed private(set) var survey: SuiteSurvey?
  /// Whether only some boots have the costly instruments, as `PreemptionMode.swarm` says.
  private(set) var drawsInstruments: Bool = false
  /// How many consecutive seeds have the same boot.
  private(set) var runsPerBoot: UInt64 = 1

  init(of scenario: Scenario) throws(ScenarioError) {
    (cluster, chaos) = (scenario.cluster, scenario.world.chaos)
    rates = LinkRates(in: scenario.world)
    control = ControlOptions(of: scenario)
    end = LocalTime(nanoseconds: (chaos + scenario.world.quiet).count)
    plan.names = (0..<cluster.nodeCount).map { NodeNaming.numbered.name(of: NodeID($0)) }
    try Self.checkRoleNames(of: scenario, beside: plan.names)
    let roles: [String] = scenario.system.roles.map(\.name)
    plan.services = roles.map {
      HostPlan.Service(name: $0, nodes: scenario.cluster.nodes(of: $0).map(\.denseIndex))
    }
    guard let options = scenario.system.options else {
      throw scenario.system.protocolValue.failure(
        "real servers need a command for each role",
        hint: "add options: { programs: \(Self.example(ofProgramsOf: roles)) }")
    }
    plan.breakpoints.slowNodes = cluster.serverCount..<cluster.nodeCount
    var read: ServerOptions = self
    let folder: String? = try options.object { (section) throws(ScenarioError) in
      try read.read(options: &section, roles: roles)
      return try section.optional("folder", otherwise: "the folder of the scenario's file")?
        .string()
    }
    try read.readClients(of: scenario, roles: roles)
    try scenario.requireFixedBoots(at: options)
    self = read
    planNodes()
    findFolder(named: folder, beside: scenario.fileName)
    if let value = scenario.clients.values(of: "workspace").first { try addWorkspace(value) }
    // A variable or a field of a request may have that name too.
    if scenario.clients.value[["substitute"]] != nil {
      try addSubstitution(of: scenario.clients.values(of: "substitute"))
    }
    try addWorkspacesOfServers(at: options)
    try requireOneSuite(at: scenario.clients)
    addNamesAndPorts()
    try addMocks(at: options)
    try planSharing(at: options)
    try readVariables(at: options)
    survey = SuiteSurvey(of: scenario, under: self)
  }

  private static func checkRoleNames(of scenario: Scenario, beside nodes: [String])
    throws(ScenarioError)
  {
    for role in scenario.system.roles
    where !role.name.isIdentifier(besides: "-") || (nodes + ["all"]).contains(role.name) {
      throw role.value.failure(
        "\"\(role.name)\" cannot name a role", hint: "use letters, digits and dashes, as in etcd")
    }
  }

  private mutating func planNodes() {
    let all: [ServerProgram] = (0..<cluster.nodeCount).map { programs[role(of: NodeID($0))] }
    (plan.layouts, plan.breakpoints.marks) = (all.map(\.layout), all.map(\.functionMarks))
    if case .testPrograms = clients {
      (plan.testNodes, plan.runners) = (cluster.serverCount..<cluster.nodeCount, RunnerSupport.all)
    }
    plan.breakpoints.steadyNodes = (0..<cluster.serverCount).filter { !all[$0].isPreempted }
  }

  private mutating func readClients(of scenario: Scenario, roles: [String]) throws(ScenarioError) {
    try scenario.clients.object { (section) throws(ScenarioError) in
      guard let workload = try section.observedWorkload(in: scenario) else {
        return try read(clients: &section, roles: roles)
      }
      (clients, servers) = (.observer(workload), scenario.cluster.groups[0].nodes)
    }
  }

  private static func example(ofProgramsOf roles: [String]) -> String {
    roles.first.map { "{ \($0): { command: [\"./start.sh\"] } }" } ?? "{}"
  }

  private mutating func read(options section: inout StrictObject, roles: [String])
    throws(ScenarioError)
  {
    let example: String = Self.example(ofProgramsOf: roles)
    programs = try section.required("programs", example: example).object {
      (all) throws(ScenarioError) in
      var programs: [ServerProgram] = []
      for (place, role) in roles.enumerated() {
        let nodes: [NodeID] = cluster.nodes(of: role)
        programs.append(
          try all.required(role, example: #"{ command: ["./start.sh"] }"#).object {
            (one) throws(ScenarioError) in
            try ServerProgram(ofServer: &one, on: nodes, after: Array(roles[..<place]))
          })
      }
      return programs
    }
    try read(sourcesOfVariables: &section)
    hostnames = try section.optional("hostnames")?.hostnames(in: cluster) ?? []
    plan.hostnames = hostnames.map(\.planned)
    date = try section.optional("date", otherwise: date.time.day)?.startDate() ?? date
    plan.epoch = date.time.nanoseconds
    patience = try section.value("ready_within", default: .duration(patience)).duration()
    settling = try section.value("settle", default: .duration(settling)).duration()
    plan.limits = ProgramLimits(forSuite: control.scenario.isOfSuite)
    plan.limits[.disk] = try section.value("disk_mib", default: .integer(plan.limits[.disk]))
      .integer(
        in: Limit.disk.row.range)
    plan.processors = try section.value("processors", default: .integer(plan.processors)).integer(
      in: 1...64)
    let names: String = try section.value("names", default: .text("ext4")).choice(
      of: "model", among: ["ext4", "strict"])
    plan.isExt4 = names != "strict"
    try read(deviations: &section)
    if let value = section.optional("severity") { severity = try WarningLevels(value) }
    variations = try section.optional("variations")?.object(VariationOptions.init)
    try read(supervision: &section)
  }

  private mutating func read(deviations section: inout StrictObject) throws(ScenarioError) {
    acceptedRefusals =
      try section.optional("accept_refusals")?.list { (name) throws(ScenarioError) in
        try name.string()
      } ?? []
    plan.decoder = try section.optional("decoder")?.command()
    let omissions: [String] = try section.optional("not_carried_over")?.words() ?? []
    let omitted: String = "not carried over from the project: " + omissions.joined(separator: "; ")
    let texts: [String] =
      try (section.optional("stand_ins")?.words() ?? []) + (omissions.isEmpty ? [] : [omitted])
    deviations = texts.map { Caveat(.otherVersion, about: $0, $0) }
  }

  private mutating func read(sourcesOfVariables section: inout StrictObject) throws(ScenarioError) {
    variableFiles = try section.optional("variables")?.words()
    secretSource = try section.optional("secrets_from")?.text()
  }

  private mutating func read(supervision section: inout StrictObject) throws(ScenarioError) {
    let preemption: PreemptionMode =
      try section.value("preemption", default: .text(PreemptionMode.starvation.rawValue))
      .preemption(ifTrue: .full, ifFalse: .off)
    plan.breakpoints.preempts = preemption == .full || preemption == .swarm
    drawsInstruments = preemption == .swarm
    if preemption == .off { plan.breakpoints.slowNodes = 0..<0 }
    plan.breakpoints.hasFailpoints = try section.value("failpoints", default: .flag(false))
      .boolean()
    plan.hasTimerSlack = try section.value("timer_slack", default: .flag(false)).boolean()
    let most: UInt64 = UInt64(ExternalPrograms.mostRunsPerBoot)
    runsPerBoot = try section.value("runs_per_boot", default: .integer(1)).integer(in: 1...most)
    var shared: Supervised = Supervised()
    shared.limits = plan.limits
    try section.read([Supervised.switchingOption] + Supervised.limitOptions, into: &shared)
    (plan.limits, plan.switching) = (shared.limits, shared.switchingPerMillion)
  }

  private mutating func read(clients section: inout StrictObject, roles: [String])
    throws(ScenarioError)
  {
    let name: StrictValue? = section.optional("workload")
    let http: StrictValue? = try section.httpMapping(beside: name)
    let runner: [String]? = try section.optional("runner")?.command()
    if runner != nil {
      _ = try section.optional("command")?.command()
      if let name {
        throw name.failure(
          "a test runner takes the place of the drivers", hint: "remove the workload")
      }
    }
    let isInService: Bool = try section.optional("service")?.text() != nil
    programs.append(
      try ServerProgram(
        ofClient: &section, running: runner ?? http.map { _ in HTTPClient.command },
        hasWorkspace: isInService)
    )
    programs[programs.count - 1].isInService = isInService
    _ = try section.optional("workspace")?.text()
    _ = try section.optional("substitute")?.words()
    programs[programs.count - 1].hasRunnerVariables =
      try section.value("runner_variables", default: .flag(false)).boolean()
    try read(serversOfClients: &section, among: roles)
    if let value = section.optional("templates") {
      try read(templates: value, hasWorkload: name != nil, hasRunner: runner != nil)
    }
    guard let name else {
      _ = try section.required("count")
      try control.read(&section)
      expectsConnections = try section.value("must_connect", default: .flag(false)).boolean()
      ordinaryTests = try section.optional("ordinary_tests")?.object(OrdinaryTests.init)
      checker = try HistoryCriterion(&section)
      return
    }
    try read(workload: name, in: &section, mappedBy: http)
  }

  private mutating func read(serversOfClients section: inout StrictObject, among roles: [String])
    throws(ScenarioError)
  {
    let role: StrictValue? = section.optional("servers", otherwise: "the first role")
    let used: [String] = roles.filter { !cluster.nodes(of: $0).isEmpty }
    let chosen: String? = try role?.choice(of: "role", among: used) ?? used.first
    servers = chosen.map(cluster.nodes(of:))?.filter { !isSpare($0) } ?? []
  }

  /// Reads the options of the workload that drivers perform; `http` is its mapping to requests, if it has one.
  private mutating func read(
    workload name: StrictValue, in section: inout StrictObject, mappedBy http: StrictValue?
  ) throws(ScenarioError) {
    var options = WorkloadOptions(ofDrivers: try name.choice(of: "workload"))
    let known =
      WorkloadOptions.known(to: options.workload)
      + WorkloadOptions.knownToDrivers(of: options.workload)
    try section.read(known.filter { !["recovery", "topology"].contains($0.name) }, into: &options)
    if let http { options.http = try HTTPMapping(http, for: options) }
    options.heal = chaos
    options.pacing = try section.value("pacing", default: .text("steady")).choice(of: "pacing")
    end = max(end, LocalTime(nanoseconds: (chaos + options.probingTime).count))
    clients = .drivers(options)
  }

  private mutating func read(templates value: StrictValue, hasWorkload: Bool, hasRunner: Bool)
    throws(ScenarioError)
  {
    mentionsTemplates = true
    guard try value.boolean(), !hasRunner else { return }
    guard !hasWorkload else {
      throw value.failure(
        "test templates take the place of the drivers", hint: "remove the workload")
    }
    guard programs.contains(where: { $0.image != nil }) else {
      throw value.failure("test templates need an image")
    }
    clients = .templates
  }

  /// Takes the folder that has the most of the files which the scenario names.
  ///
  /// A capsule names the folder of its scenario, as seen from where it was made; it may have been moved since.
  private mutating func findFolder(named folder: String?, beside file: String) {
    let home: String = file.folderPrefix
    let named: [String] = folder.map { $0.hasPrefix("/") ? [$0] : [home + $0, $0] } ?? []
    let words: [String] = programs.flatMap { program -> [String] in
      let archive: [String] =
        program.image.map { [String($0.reference.prefix { $0 != ":" })] } ?? []
      let paths: [String] =
        program.sources + program.environmentFiles + archive + (variableFiles ?? [])
        + [secretSource].compactMap(\.self)
      return program.commands.joined() + paths.map { "./" + $0 }
    }
    let plans: [HostPlan] = (named + [home, ""]).map { candidate in
      var plan: HostPlan = plan
      plan.folder = candidate.isEmpty ? "." : StateFolder.project(behind: candidate)
      return plan
    }.filter { $0.hasFolder }
    let counts: [Int] = plans.map { words.count(where: $0.hasFile) }
    plan = counts.max().flatMap(counts.firstIndex).map { plans[$0] } ?? plan
  }
}

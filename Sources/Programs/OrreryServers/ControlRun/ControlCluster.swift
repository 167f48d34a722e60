import Determinism
import OrreryBase
import OrreryCapture
import OrreryRunners
import ProtocolKit
package import Scenarios
import Simulation
import Supervisor
import Text

/// Makes the control run of a scenario of `orrery test`: its servers and its command, on the real kernel.
///
/// It reads no clock. The caller is asked again and again whether it may go on, and so bounds its time.
package final class ControlCluster {
  /// What the run is waiting for.
  package enum Phase: Equatable { case servers, tests }

  /// Why the run says nothing about the tests, as a clause.
  package struct Obstacle: Error { package let text: String }

  /// A server whose program has started.
  private struct Server {
    let role: String
    let program: any UntracedProgram
    let isJob: Bool
  }

  /// The variables that only a simulated test has, with an interface whose every use shows as a lack of the network.
  private static let standIns: [String] = [
    "ORRERY_CONTROL=http://\(UntracedCluster.unreachableAddress)", "ORRERY_SEED=0x0",
  ]
  /// How long one wait for output lasts.
  private static let pollMilliseconds: Int32 = 10
  /// How many such waits lie between two health checks.
  private static let pollsPerCheck: Int = 20

  private let options: ServerOptions
  private let scenario: String
  private let nodes: UntracedCluster
  private let goesOn: (Phase) -> Bool
  private var servers: [Server] = []

  /// Prepares the nodes of a scenario whose one client runs tests.
  package init(of scenario: Scenario, goingOnWhile goesOn: @escaping (Phase) -> Bool)
    throws(Obstacle)
  {
    guard var options = try? ServerOptions(of: scenario), options.cluster.clients.count == 1 else {
      throw Obstacle(text: "its scenario has no single test command")
    }
    if let text = options.needOfSimulation { throw Obstacle(text: text) }
    // With the plan of a simulated run, it finds the cached results of that run's setups.
    options.beginLearningSecrets()
    (self.options, self.scenario, self.goesOn) = (options, scenario.name, goesOn)
    let all: [NodeID] = options.cluster.servers + options.cluster.clients
    do {
      nodes = try UntracedCluster(
        of: options.plan, users: all.map { options.programs[options.role(of: $0)].user })
    } catch {
      throw Obstacle(text: "its sandbox \(error)")
    }
  }

  /// Starts the servers, and runs a command, or else the scenario's own; all programs are gone when it returns.
  ///
  /// A cluster serves one run. With `posingAsSimulated`, the command gets stand-ins for Orrery's variables.
  package func run(_ words: [String]?, posingAsSimulated: Bool = false) throws(Obstacle)
    -> ControlOutcome
  {
    defer { for server in servers { server.program.stop() } }
    for node in options.cluster.servers where !options.isSpare(node) { try startServer(node) }
    try wait(polls: Int(options.settling.count / 1_000_000) / Int(Self.pollMilliseconds))
    let client: NodeID = options.cluster.clients[0]
    var program: ServerProgram = options.programs[options.role(of: client)]
    let written: [String] = program.command
    program.command = words ?? written
    let own: ServerCommand = program.expand(program.command, with: options.variables(of: client))
    let command: ServerCommand = ServerCommand(
      written: written, words: own.words,
      environment: own.environment + provideHooks(for: own, on: client)
        + (posingAsSimulated ? Self.standIns : []), replies: false)
    try install(on: client)
    let tests: any UntracedProgram = try start(command, on: client)
    while tests.end == nil, goesOn(.tests) { poll(tests) }
    tests.stop()
    if case .notStarted? = tests.end { throw Obstacle(text: "the command \(tests.ending)") }
    for server in servers { server.program.poll(waiting: 0) }
    if let dead = servers.first(where: { !$0.isJob && $0.program.end != nil }),
      tests.end != .exited(code: 0)
    {
      throw Obstacle(text: "\(dead.role) \(dead.program.ending) during the tests")
    }
    return outcome(of: tests, running: command, on: client)
  }

  /// Gives a node the hooks that name the tests of simulated runs, and returns the variables that load them.
  private func provideHooks(for command: ServerCommand, on node: NodeID) -> [String] {
    guard let folder = nodes.hookFolder(ofNode: node.denseIndex, for: command) else { return [] }
    for file in UntracedHooks(writingTo: UntracedCluster.log, besides: folder).files {
      nodes.write(file.text, to: file.path, onNode: node.denseIndex)
    }
    return UntracedHooks.variables(joining: command.environment)
  }

  private func outcome(
    of tests: any UntracedProgram, running command: ServerCommand, on client: NodeID
  ) -> ControlOutcome {
    let host: any ServerHost = nodes.hosts[client.denseIndex]
    let read = { [options, scenario, nodes] (secrets: Secrets) -> ControlOutcome in
      ControlOutcome(
        of: ControlLog(of: tests, reports: host.writtenXML, hiding: secrets),
        lacking: nodes.omittedFolders(ofNode: client.denseIndex),
        by: FindingSubject(
          node: client, role: options.cluster.roles[options.role(of: client)].name),
        in: scenario)
    }
    // Only a failure quotes the output, so a pass needs no search of the user's files.
    if tests.end == .exited(code: 0), case let plain = read(host.secrets), plain.isClean {
      return plain
    }
    return read(nodes.learnSecrets(ofNode: client.denseIndex, given: command))
  }

  /// Gives a node its files; its setup runs in the simulation, whose result is cached.
  private func install(on node: NodeID) throws(Obstacle) {
    let (plan, program): (HostPlan, ServerProgram) = (
      options.plan, options.programs[options.role(of: node)]
    )
    let host: any ServerHost = nodes.hosts[node.denseIndex]
    var isInstalled: Bool = host.install(plan.copies(of: program.files))
    if let setup = program.setup {
      let recipe: SetupResult.Recipe = SetupResult.Recipe(
        plan: plan, node: node.denseIndex, user: program.user, files: program.files,
        command: program.expand(setup, with: options.variables(of: node)))
      let prepared: SetupResult = SetupResult.cached(recipe, instruments: RunContext().instruments)
      { _, _ in }
      isInstalled = prepared.complaint == nil && prepared.host.map(host.install(filesOf:)) == true
    }
    guard isInstalled else { throw Obstacle(text: "\(name(of: node)) could not be set up") }
  }

  private func start(_ command: ServerCommand, on node: NodeID) throws(Obstacle)
    -> any UntracedProgram
  {
    do { return try nodes.start(command, onNode: node.denseIndex) } catch {
      throw Obstacle(text: "\(name(of: node)) \(error)")
    }
  }

  /// Starts a server and waits until it is ready, so that each finds those before it.
  private func startServer(_ node: NodeID) throws(Obstacle) {
    let role: ServerProgram = options.programs[options.role(of: node)]
    try install(on: node)
    let program: any UntracedProgram = try start(
      role.expand(role.command, with: options.variables(of: node)), on: node)
    servers.append(Server(role: name(of: node), program: program, isJob: role.readiness.isExit))
    while try !isReady(program, of: role, on: node) {
      guard program.end == nil else {
        throw Obstacle(text: "\(name(of: node)) \(program.ending) outside the simulation")
      }
      try wait(polls: role.readiness.hasCheck ? Self.pollsPerCheck : 1)
    }
  }

  private func isReady(_ program: any UntracedProgram, of role: ServerProgram, on node: NodeID)
    throws(Obstacle) -> Bool
  {
    let readiness: Readiness = role.readiness
    guard !readiness.isExit else { return program.end == .exited(code: 0) }
    guard role.ports.allSatisfy(program.seesListener),
      readiness.line.map(String(decoding: program.output, as: UTF8.self).has) != false
    else { return false }
    guard readiness.command != nil else { return true }
    let check: any UntracedProgram = try start(
      role.check(with: options.variables(of: node)), on: node)
    while check.end == nil, goesOn(.servers) { poll(check) }
    return check.end == .exited(code: 0)
  }

  private func wait(polls: Int) throws(Obstacle) {
    for _ in 0..<polls {
      guard goesOn(.servers) else {
        throw Obstacle(text: "\(servers.last?.role ?? "its cluster") was not ready in time")
      }
      for server in servers { server.program.poll(waiting: 0) }
      nodes.wait(milliseconds: Self.pollMilliseconds)
    }
  }

  /// Waits for a program, and empties the pipes of the servers, which would otherwise block.
  private func poll(_ program: any UntracedProgram) {
    program.poll(waiting: Self.pollMilliseconds)
    for server in servers { server.program.poll(waiting: 0) }
  }

  private func name(of node: NodeID) -> String {
    options.cluster.clients.contains(node)
      ? "the command" : options.cluster.roles[options.role(of: node)].name
  }
}

extension UntracedProgram {
  /// How it has ended, as a predicate.
  fileprivate var ending: String { end?.description ?? "was stopped" }
}

extension ServerProgram {
  /// The ports on which a server listens once it is ready, as far as they are known.
  fileprivate var ports: [UInt16] {
    readiness.port.map { [$0] } ?? (readiness.isStated ? [] : published.map(\.port))
  }
}

extension ServerOptions {
  /// What keeps these programs from running on the real kernel with one loopback, as a clause; nil if nothing does.
  fileprivate var needOfSimulation: String? {
    var taken: [UInt16] = []
    for (role, program) in zip(cluster.roles, programs) where !role.nodes.isEmpty {
      let ports: [UInt16] = program.ports + program.published.map(\.port)
      let needs: [(applies: Bool, text: String)] = [
        (program.image != nil, "runs from an image"), (program.isMock, "is a mock"),
        (!program.layout.shared.isEmpty || !program.layout.exports.isEmpty, "shares a volume"),
        (role.nodes.count > 1, "has several nodes"),
        (ports.contains(where: taken.contains), "has the port of another server"),
        (program.published.contains { $0.local != $0.port }, "is published under another port"),
      ]
      if let need = needs.first(where: \.applies) {
        return "\(role.name) \(need.text), which needs the simulation"
      }
      taken += ports
    }
    return hostnames.isEmpty ? nil : "names that move need the simulation"
  }
}

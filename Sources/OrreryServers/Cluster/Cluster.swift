import Determinism
import Histories
import ProtocolKit
import Simulation
import Supervisor

/// The nodes of one run: it installs, starts and runs their programs.
///
/// Times are those of the programs' clocks.
final class Cluster {
  /// What a node did, besides what the log and the verdicts have taken note of.
  struct Activity {
    let step: HostStep
    /// When it has to run again without input.
    var wake: Int64?
    var lines: [String] = []
    /// The bodies of what a driver has answered, besides `init`.
    var replies: [JSON] = []
  }

  let options: ServerOptions
  let randomness: Randomness
  /// Empty if the hosts could not be made.
  private(set) var nodes: [HostedNode] = []
  /// How long the boot took, once it is over: the programs' clocks are that far ahead of the world's.
  private(set) var lead: Int64?
  private let log: ClusterLog
  private let verdicts: Verdicts
  private var pin: ProcessorPin?

  init(_ options: ServerOptions, seed: UInt64, log: ClusterLog, verdicts: Verdicts) {
    (self.options, randomness) = (options, Randomness(seed: seed))
    (self.log, self.verdicts) = (log, verdicts)
    let ids: [NodeID] = options.cluster.servers + options.cluster.clients
    let programs: [ServerProgram] = ids.map { options.programs[options.role(of: $0)] }
    do throws(ProgramFailure) {
      let hosts: [any ServerHost] = try options.plan.makeHosts(
        users: programs.map(\.user), seed: seed)
      nodes = ids.map { id in
        HostedNode(
          id, program: programs[id.denseIndex], host: hosts[id.denseIndex],
          isClient: id.denseIndex >= options.cluster.serverCount)
      }
      log.recording?.hosts = hosts
    } catch {
      var violation: InvariantViolation = ServerRule.starts.broken(
        "a node could not be made", detail: "a node \(error); none of your programs has run")
      violation.isBeyondSimulation = true
      verdicts.record(violation)
    }
  }

  deinit {
    for node in nodes { node.host.stop() }
  }

  subscript(id: NodeID) -> HostedNode { nodes[id.denseIndex] }

  /// Starts the cluster, unless that has happened.
  func boot() {
    guard lead == nil else { return }
    pin = ProcessorPin()
    for node in nodes where verdicts.failure == nil { installFiles(of: node) }
    var boot: Boot = Boot(of: self, log: log, verdicts: verdicts)
    let duration: Int64 = boot.run()
    lead = duration
    log.recording?.lead = duration
  }

  /// Gives a node the files of its role, and what its setup command makes of them.
  func installFiles(of node: HostedNode) {
    let plan: HostPlan = options.plan
    guard node.host.install(plan.copies(of: node.program.files)) else {
      let missing: String = Sentence.list(node.program.files.filter { !plan.hasFile("./" + $0) })
      let what: String = missing.isEmpty ? "its files" : missing
      return verdicts.fail(
        .starts, "lacks a file", at: node, detail: "cannot read \(what) in \(plan.folder)")
    }
    guard let setup = node.program.setup else { return }
    let command: ServerCommand = node.program.expand(setup, with: options.variables(of: node.id))
    let prepared: SetupResult = SetupResult.cached(
      SetupResult.Recipe(
        plan: plan, node: node.id.denseIndex, user: node.program.user, files: node.program.files,
        command: command))
    verdicts.note(refused: prepared.refusedCalls, to: node.id)
    if let complaint = prepared.complaint {
      for line in prepared.lastLines { node.log.add(line) }
      verdicts.fail(
        .starts, "failed its setup", at: node, detail: "ran its setup, which \(complaint)",
        cause: prepared.end)
    } else if prepared.host.map({ node.host.install([($0.directory, "")]) }) != true {
      verdicts.fail(
        .starts, "lacks a file", at: node, detail: "cannot copy the result of its setup")
    }
  }

  /// Lets the program of a node do what it can at an instant; it starts first if that is due.
  func run(_ node: HostedNode, at now: Int64, wallClock: Int64) -> Activity {
    if case .due(let time) = node.state, time <= now { start(node, at: now) }
    var activity: Activity = Activity(step: node.host.run(at: now, wallClock: wallClock))
    let step: ProgramStep = activity.step.program
    activity.lines = step.errors.map(\.text)
    if case .starting(let since) = node.state, lead == nil { node.client.startTime = now - since }
    for line in step.output { read(line, of: node, into: &activity) }
    for line in activity.lines { log.add(line, of: node, in: options.role(of: node.id), at: now) }
    for line in step.assertions {
      if let mark = verdicts.judge(assertion: line, of: node.id) { log.add(mark: mark, of: node) }
    }
    verdicts.note(refused: step.refusedCalls, to: node.id)
    for segment in activity.step.segments { log.recording?.add(segment, at: now) }
    if case .starting = node.state, !node.isClient, step.failure == nil, node.meetsReadiness {
      node.state = .ready
      verdicts.count(node.lives > 1 ? .recovers : .starts)
    }
    verdicts.count(.withinLimits)
    if !node.isClient, !node.program.restarts { verdicts.count(.keepsRunning) }
    if let end = step.failure {
      ExitJudge(options: options, verdicts: verdicts, isBooting: lead == nil)
        .judge(end, of: node, at: now, place: step.spinningPlace)
    }
    activity.wake = step.wake
    if case .due(let time) = node.state { activity.wake = min(time, step.wake ?? .max) }
    return activity
  }

  private func start(_ node: HostedNode, at now: Int64) {
    node.beginLife(at: now)
    let isDriver: Bool = node.isClient && options.workload != nil
    let written: [String] = (node.release > 1 ? node.program.upgrade : nil) ?? node.program.command
    let command: ServerCommand = node.program.expand(
      written, with: options.variables(of: node.id), replies: isDriver)
    let draw: Draw = randomness.draw(.nodeChoice, 1 << 32 | UInt64(node.id.index), node.lives)
    do throws(ProgramFailure) {
      try node.host.start(command, seed: draw.bits)
    } catch {
      return verdicts.fail(
        .starts, "could not be started", at: node, detail: "\(error)", cause: error)
    }
    if isDriver { node.driver.initialize(as: node.id, with: options) }
  }

  private func read(_ line: String, of node: HostedNode, into activity: inout Activity) {
    switch node.driver.read(line) {
    case .logLine: activity.lines.append(line)
    case .stray(let detail):
      verdicts.fail(.driverWorks, "answered no request", at: node, detail: detail)
    case .reply(let body):
      guard node.state.isStarting else { return activity.replies.append(body) }
      guard body["type"]?.string == "init_ok" else { return activity.lines.append(line) }
      node.state = .ready
    }
  }
}

import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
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
    /// How its program has ended, unless a fault tells that.
    var end: ProgramFailure?
    /// The bodies of what a driver has answered, besides `init`.
    var replies: [JSON] = []
    /// The whole lines that it has appended to `$ORRERY_JOBS`.
    var jobLines: [String] = []
  }

  let options: ServerOptions
  /// That of the boot's seed until the boot is over.
  private(set) var randomness: Randomness
  let desk: ControlDesk
  private let seed: UInt64
  /// Empty if the hosts could not be made.
  private(set) var nodes: [HostedNode] = []
  /// How long the boot took, once it is over: the programs' clocks are that far ahead of the world's.
  private(set) var lead: Int64?
  /// The same if the boot has succeeded.
  private(set) var started: Int64?
  /// When a node last ran.
  private(set) var latest: Int64 = 0
  /// Whether a node has reported `setup_complete` through an SDK.
  private(set) var hasSeenSetup: Bool = false
  private let log: ClusterLog
  let verdicts: Verdicts
  private var head: TapeHead?
  private var pin: ProcessorPin?

  init(
    _ options: ServerOptions, seed: UInt64, bootSeed: UInt64, log: ClusterLog, verdicts: Verdicts
  ) {
    (self.options, randomness) = (options, Randomness(seed: bootSeed))
    (self.log, self.verdicts) = (log, verdicts)
    (desk, self.seed) = (ControlDesk(options, log: log, verdicts: verdicts), seed)
    let ids: [NodeID] = options.cluster.servers + options.cluster.clients
    let programs: [ServerProgram] = ids.map { options.programs[options.role(of: $0)] }
    do throws(ProgramFailure) {
      let head: TapeHead = try TapeHead(
        of: options.plan, users: programs.map(\.user), seed: bootSeed,
        isWatched: log.recording != nil)
      self.head = head
      nodes = ids.map { id in
        HostedNode(
          id, program: programs[id.denseIndex], host: TapedHost(id.denseIndex, of: head),
          isClient: id.denseIndex >= options.cluster.serverCount)
      }
      log.recording?.hosts = head.hosts
      verdicts.nodes = nodes
    } catch {
      var violation: InvariantViolation = ServerRule.starts.broken(
        "a node could not be made", detail: "a node \(error); none of your programs has run")
      violation.isBeyondSimulation = true
      verdicts.record(violation)
    }
  }

  deinit { head?.end() }

  subscript(id: NodeID) -> HostedNode { nodes[id.denseIndex] }

  /// Starts the cluster, unless that has happened.
  func boot() {
    guard lead == nil else { return }
    pin = ProcessorPin()
    for node in nodes where verdicts.failure == nil { installFiles(of: node) }
    prepareTemplates()
    var boot: Boot = Boot(of: self, log: log, verdicts: verdicts)
    let duration: Int64 = boot.run()
    (lead, started) = (duration, verdicts.failure == nil ? duration : nil)
    if verdicts.failure == nil, head?.offerSnapshot(isOfBoot: true) == true {
      // Nobody sees this outcome: a branch makes the run.
      return verdicts.record(
        ServerRule.starts.broken("the cluster is frozen", detail: "it is a snapshot"))
    }
    randomness = Randomness(seed: seed)
    for node in nodes { node.host.endBoot(drawingFrom: options.runsPerBoot > 1 ? seed : nil) }
    log.recording?.lead = duration
    log.recording?.details?.endBoot(after: duration)
  }

  /// Gives a node the files of its role, and what its setup command makes of them.
  func installFiles(of node: HostedNode) {
    let plan: HostPlan = options.plan
    guard node.host.install(plan.copies(of: node.program.files)) else {
      let missing: String = Sentence.list(node.program.sources.filter { !plan.hasFile("./" + $0) })
      let what: String = node.host.uncopiedPath ?? (missing.isEmpty ? "its files" : missing)
      return verdicts.fail(
        .starts, "lacks a file", at: node, detail: "cannot read \(what) in \(plan.folder)")
    }
    guard let setup = node.program.setup else { return }
    let command: ServerCommand = node.program.expand(setup, with: options.variables(of: node.id))
    let prepared: SetupResult = SetupResult.cached(
      SetupResult.Recipe(
        plan: plan, node: node.id.denseIndex, user: node.program.user, files: node.program.files,
        command: command)
    ) { step, now in
      for line in step.errors { log.recording?.add(line.text, of: node.id.denseIndex, at: nil) }
      head?.look { ClusterFeed.offer { status(ofSetupOf: node, at: now) } }
    }
    log.add(output: prepared.digest, of: node, at: 0)
    note(refused: prepared.refusedCalls, to: node, at: 0)
    // That the setup has got on says nothing about the server.
    if prepared.complaint == nil, lead == nil { verdicts.refusals.forget(node.id) }
    judge(assertions: prepared.assertions, of: node)
    judgeUnendedAssertion(of: node)
    if let complaint = prepared.complaint {
      for line in prepared.lastLines { node.log.add(line) }
      let hint: String? = prepared.end.flatMap(node.mistakes(under: options, of: setup).cause)
      verdicts.fail(
        .starts, "failed its setup", at: node, detail: "ran its setup, which \(complaint)",
        hints: [hint].compactMap(\.self), cause: prepared.end)
    } else if !node.host.install(prepared) {
      verdicts.fail(
        .starts, "lacks a file", at: node, detail: "cannot copy the result of its setup")
    }
  }

  /// Lets the program of a node do what it can at an instant; it starts first if that is due.
  func run(_ node: HostedNode, at now: Int64, wallClock: Int64) -> Activity {
    _ = head?.offerSnapshot(isOfBoot: false)
    signalProcesses(of: node, at: now)
    if let time = node.startTime, time <= now { start(node, at: now) }
    latest = now
    head?.look { ClusterFeed.offer { status(at: now) } }
    var activity: Activity = Activity(step: node.host.run(at: now, wallClock: wallClock))
    let step: ProgramStep = activity.step.program
    activity.lines = step.errors.map(\.text)
    let nextCheck: Int64? = checkHealth(of: node, in: &activity, at: now)
    if case .starting(let since) = node.state, lead == nil { node.client.startTime = now - since }
    note(refused: step.refusedCalls, to: node, at: now)
    readOutput(of: node, into: &activity, at: now)
    judge(
      assertions: options.assertions(among: step.assertions, jobs: &activity.jobLines), of: node)
    desk.attend(to: node, having: activity.lines, isBooting: lead == nil)
    for segment in activity.step.segments { log.recording?.add(segment, at: now) }
    if case .starting = node.state, !node.isClient, step.failure == nil, node.meetsReadiness {
      makeReady(node)
      verdicts.count(node.lives > 1 ? .recovers : .starts)
    }
    verdicts.count(.withinLimits)
    if !node.isClient, !node.program.restarts { verdicts.count(.keepsRunning) }
    followCommands(of: node, in: step, at: now)
    if let end = step.failure, !excuse(end, of: node, hasSurvivors: step.hasSurvivors, at: now) {
      judge(end, of: node, after: step, at: now)
      activity.end = end
    }
    var wake: Int64? = step.wake
    for case let time? in [node.startTime, nextCheck, node.composer?.follow(step, at: now)] {
      wake = min(time, wake ?? .max)
    }
    activity.wake = strikeProcesses(of: node, at: now, wake: wake)
    return activity
  }

  private func readOutput(of node: HostedNode, into activity: inout Activity, at now: Int64) {
    log.add(output: activity.step.program.digest, of: node, at: now)
    for line in activity.step.program.output { read(line, of: node, into: &activity) }
    for line in activity.lines { log.add(line, of: node, in: options.role(of: node.id), at: now) }
    for hit in activity.step.program.failpoints {
      log.add(mark: hit.mark, of: node, kind: hit.kind)
    }
    if node.isClient, options.workload == nil {
      for line in activity.lines { node.client.output.add(line) }
    }
  }

  private func judge(
    _ end: ProgramFailure, of node: HostedNode, after step: ProgramStep, at now: Int64
  ) {
    judgeUnendedAssertion(of: node)
    ExitJudge(
      options: options, verdicts: verdicts, isBooting: lead == nil,
      hasSurvivors: step.hasSurvivors
    ).judge(end, of: node, at: now, place: step.spinningPlace)
    node.forgetProcesses()
  }

  private func makeReady(_ node: HostedNode) {
    node.becomeReady()
    node.host.capture?.note(.ready, of: node.id.denseIndex)
    // A server that is ready at once has shown nothing.
    let isProven: Bool =
      node.isClient || node.program.readiness.isStated || node.health.hasPassed
    if isProven { verdicts.refusals.noteSuccess(of: node.id) }
  }

  private func note(refused names: [String], to node: HostedNode, at now: Int64) {
    for name in verdicts.refusals.add(names, to: node.id, at: now) {
      log.recording?.add(refusal: name, to: node.id.denseIndex, at: now)
    }
  }

  /// Takes the last line of a program's assertions as it is, since nothing will be added.
  func judgeUnendedAssertion(of node: HostedNode) {
    if let line = node.unendedAssertion { judge(assertions: [line + "\n"], of: node) }
  }

  private func judge(assertions lines: [String], of node: HostedNode) {
    for line in lines {
      if options.runsTemplates, line.has("antithesis_setup") { hasSeenSetup = true }
      for mark in verdicts.judge(assertion: line, of: node) { log.add(mark: mark, of: node) }
    }
  }

  private func start(_ node: HostedNode, at now: Int64) {
    node.beginLife(at: now)
    let isDriver: Bool = node.isClient && options.workload != nil
    let variables: [ServerProgram.Pair] =
      options.variables(of: node.id) + options.controlVariables(of: node, seed: seed)
    let command: ServerCommand = node.program.expand(
      node.command, with: variables, replies: isDriver)
    let draw: Draw = randomness.draw(.nodeChoice, 1 << 32 | UInt64(node.id.index), node.lives)
    do throws(ProgramFailure) {
      try node.host.start(command, seed: draw.bits)
    } catch {
      let hint: String? =
        node.host.image == nil
        ? node.mistakes(under: options).cause(of: error)
        : "its image has to run \"\(command.words[0])\""
      return verdicts.fail(
        .starts, "could not be started", at: node, detail: "\(error)",
        hints: [hint].compactMap(\.self), cause: error)
    }
    if isDriver { node.driver.initialize(as: node.id, with: options) }
    // A test program has no readiness to wait for.
    if node.isClient, !isDriver { node.host.capture?.note(.ready, of: node.id.denseIndex) }
  }

  private func read(_ line: String, of node: HostedNode, into activity: inout Activity) {
    switch node.driver.read(line) {
    case .logLine: activity.lines.append(options.plan.secrets.masking(line))
    case .stray(let detail):
      verdicts.fail(.driverWorks, "answered no request", at: node, detail: detail)
    case .misfit(let misfit):
      let kind: String = "found no value in the response to \(misfit.operation)"
      verdicts.fail(.driverWorks, kind, at: node, detail: misfit.detail)
    case .reply(let body):
      guard node.state.isStarting else { return activity.replies.append(body) }
      guard body["type"]?.string != "init_ok" else { return makeReady(node) }
      activity.lines.append(line)
      (node.client.hasRefusedInit, node.client.isOverdue) = (true, false)
    }
  }
}

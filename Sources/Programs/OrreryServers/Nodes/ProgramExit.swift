import Determinism
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Text

/// The end of a node's program, and what it means: the effect of a fault, a violation, a restart, or a result.
struct ProgramExit {
  /// How long after its exit a program starts again, where it may.
  static let restartDelay: Int64 = 1_000_000_000

  let end: ProgramFailure
  /// The last step of the program.
  let step: ProgramStep
  let time: Int64
  let node: HostedNode
  let cluster: Cluster

  private var verdicts: Verdicts { cluster.verdicts }
  private var limits: ProgramLimits { cluster.options.plan.limits(ofNode: node.id.denseIndex) }

  var kind: String { end.words(under: limits, place: step.spinningPlace).0 }
  var detail: String { end.words(under: limits, place: step.spinningPlace).1 }
  var isSuccess: Bool { end == .exited(code: 0) }

  private var isAtLimit: Bool { !end.isExit }

  /// The usual mistake behind it, if there is one.
  var hints: [String] {
    let mistakes: Mistakes = node.mistakes(under: cluster.options)
    if isSuccess, step.hasSurvivors { return [mistakes.daemon] }
    // In a workspace, paths and variables are the user's own.
    if node.program.layout.workspace == nil, let cause = mistakes.cause(of: end) { return [cause] }
    if !isSuccess, cluster.isBooting, node.program.serverWorkspace != nil {
      return [
        "it runs from your working folder, with your own runtime; "
          + "to leave it out, name the other services, as in --with FILE:db,cache"
      ]
    }
    if isSuccess, node.program.isLikeContainer, !node.program.readiness.isServer {
      return ["a job that is meant to end needs ready: { exit: true }"]
    }
    return isSuccess && cluster.isBooting ? ["a program must stay in the foreground"] : []
  }

  /// Draws the consequences; false if a fault or a command accounts for it, and has told the story.
  func judge() -> Bool {
    if isAtLimit ? blameCommand() : node.faults.account(for: self) { return false }
    verdicts.judgeUnendedAssertion(of: node)
    if node.client?.isAskedForTraceback == true {
      node.state = .finished
    } else if end == .exceedsMemory, node.client?.hasStandIn == true {
      let reason: String = "\(node.id) \(detail) while its overdue driver had a replacement"
      verdicts.leaveUndecided(.withinLimits, because: reason)
      restart()
    } else if let limit = verdicts.stop(
      ifLimitHasKilled: node, by: end, under: limits, in: step.spinningPlace)
    {
      (node.client as? TestProgram)?.judge(killedAt: limit)
    } else if isAtLimit {
      verdicts.fail(.withinLimits, kind, at: node, detail: detail, cause: end)
    } else if node.shortages.excuses(self), !isSuccess || node.isClient || !isOfJob {
      node.waive("exited for lack of descriptors")
      restart()
    } else if let client = node.client {
      client.judge(self)
    } else if node.isMember {
      judgeServer()
    } else {
      excuseOutsider()
    }
    node.faults.forgetProgram()
    return true
  }

  func failBoot(adding more: [String] = []) {
    verdicts.fail(
      .starts, "\(kind) before any fault", at: node, detail: detail, hints: hints + more)
  }

  /// A backoff must not use up `ready_within` or a deadline, which run in the boot and after the heal.
  private var backsOff: Bool { !cluster.isBooting && !cluster.heal.isInEffect }

  func restart() {
    let start: Int64 = node.restartAttempts.time(
      after: time, delay: Self.restartDelay, backsOff: backsOff)
    node.restart(after: end, at: start, cause: hints.first)
  }

  /// A server may exit when its cluster does not know it yet, or any more.
  private func excuseOutsider() {
    guard node.membership.standing != .removed else { return node.state = .finished }
    if case .killed = end, !end.isOrderly {
      verdicts.leaveUndecided(
        .keepsRunning, because: "\(node.id) \(end) while it was joining or leaving the cluster")
    }
    node.waive(
      "exited while it was \(node.membership.standing == .leaving ? "leaving" : "joining")")
    let delay: Int64 = node.membership.nextRestartDelay(patience: cluster.options.patience)
    node.restart(after: end, at: time + delay, cause: hints.first)
  }

  private func judgeServer() {
    let restarts: Bool = isSuccess ? node.program.restartsAfterSuccess : node.program.restarts
    let attempt: Int64? =
      restarts
      ? node.restartAttempts.next(
        after: time, under: node.program.restartPolicy, backsOff: backsOff) : nil
    let limit: [String] = restarts ? ["it had used up the max_attempts of its restart_policy"] : []
    if isSuccess, isOfJob {
      finishJob()
    } else if cluster.isBooting, attempt == nil {
      failBoot(adding: limit)
    } else if cluster.isBooting, node.state != .ready,
      node.repeatedExits.add(end, of: node, in: cluster)
    {
      failBoot(adding: ["it ended in the same way at \(RepeatedExits.most) starts in a row"])
    } else if let damage = node.damage, !node.diskTrouble.excusesExit {
      node.state = .finished
      verdicts.waiveRecovery(by: "\(node.id) \(end) after \(damage)")
    } else if let attempt {
      node.restart(after: end, at: attempt, cause: hints.first)
    } else if node.diskTrouble.excusesExit {
      node.waive("exited after a disk error")
      restart()
    } else if node.rollout.excusesExit {
      node.waive("had a new instance exit beside the old one")
      restart()
    } else if case let lines = node.log.lines(ofStart: true),
      lines.contains(where: { $0.has("all goroutines are asleep") }),
      let symptom = StackDump.symptom(atEndOf: lines)
    {
      verdicts.record(symptom, of: node, under: .keepsRunning)
    } else {
      let quota: String =
        node.host.hasExceededCapacity ? ", after its files had reached disk_mib" : ""
      let isRecovery: Bool = node.lives > 1 && node.state != .ready
      verdicts.fail(
        isRecovery ? .recovers : .keepsRunning, isRecovery ? "\(kind) at its restart" : kind,
        at: node, detail: detail + quota, hints: hints + limit + node.faults.hints(at: time))
    }
  }

  /// A container that ends before it has ever served is taken for a job, as in Compose.
  private var isOfJob: Bool {
    let readiness: Readiness = node.program.readiness
    guard node.mayBeJob, !step.hasSurvivors else { return readiness.isExit }
    guard readiness.hasCheck else {
      return cluster.isBooting ? node.health.opensPort != true : !node.hasServed
    }
    // A migration often has the image of a server, and with it a health check that nothing awaits.
    let role: String = cluster.options.cluster.roles[node.role].name
    return !node.hasServed && !cluster.options.programs.contains { $0.after.contains(role) }
  }

  private func finishJob() {
    node.state = .finished
    node.isDoneJob = true
    let scenario: Scenario = cluster.options.control.scenario
    let hasFaults: Bool =
      !scenario.profile.entries.isEmpty || !scenario.script.entries.isEmpty
      || cluster.heal.isSteered
    guard !cluster.isBooting, node.hasSent, hasFaults else { return }
    verdicts.leaveUndecided(
      .keepsRunning,
      because:
        "\(node.id) exited with code 0, as a finished job does, or a worker that has lost its connection; "
        + "give its role ready: { exit: true } if it is a job, or else ready: { exit: false }")
  }

  /// The limits are those of a whole node, so nothing is known about its program while a command runs there.
  private func blameCommand() -> Bool {
    guard let command = node.commands.all.first(where: \.isRunning) else { return false }
    let (kind, detail): (String, String) = end.words(under: limits, place: step.spinningPlace)
    var violation: InvariantViolation = ServerRule.withinLimits.broken(
      "a node with a command \(kind)",
      detail:
        "\(node.id) \(detail) while it ran the command \(command.name), which may be the cause")
    violation.isBeyondSimulation = true
    if let limit = end.caveat(
      of: node.title, under: limits, place: "the command \(command.name), or beside it")
    {
      violation.blame(limit)
    }
    verdicts.record(violation)
    node.tell(ending: "\(end)")
    return true
  }
}

extension ProgramFailure {
  /// Whether the program exited or died of a signal, as opposed to reaching a limit of the supervisor.
  var isExit: Bool {
    switch self {
    case .exited, .killed: true
    default: false
    }
  }
}

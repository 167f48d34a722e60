import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
import OrreryTCP
import ProtocolKit
import Supervisor

/// A client whose program carries out the requests of a `Worker`, one at a time, and is replaced if it hangs.
final class Driver: Client {
  let node: HostedNode
  let worker: Worker
  let status: String = "yet to answer init"
  let repliesOnStdout: Bool = true
  let isAskedForTraceback: Bool = false
  /// When its program was given the last request.
  private(set) var askedAt: LocalTime = LocalTime(nanoseconds: 0)
  private unowned let pool: DriverPool
  private let cluster: Cluster
  private var link: DriverLink
  /// The bodies of the replies in the last step, besides that to `init`.
  private var replies: [JSON] = []
  /// The request that awaits a reply, and the life of the program that has it.
  private var pending: (body: JSON, life: UInt64)?
  /// Whether its program has exceeded the timeout after the heal, and is still waited for.
  private var isOverdue: Bool = false
  private var hasRefusedInit: Bool = false
  /// How long its first program took to answer `init`; later ones get twice that, besides the timeout.
  private var startDuration: Int64 = 0

  init(on node: HostedNode, in pool: DriverPool) {
    self.node = node
    self.pool = pool
    cluster = pool.cluster
    worker = Worker(on: node, in: pool)
    link = DriverLink(to: node.host)
  }

  var lack: String? { node.isUp ? nil : "did not answer init" }
  var acceptsCommands: Bool { node.state == .ready }

  /// The type of the request that is still unanswered after its timeout.
  var overdueRequest: String? {
    guard isOverdue else { return nil }
    return pending.map { $0.body["type"]?.string ?? "" } ?? (node.state.isStarting ? "init" : nil)
  }

  func programDidStart() {
    isOverdue = false
    hasRefusedInit = false
    link.initialize(as: node.id, for: pool.workload, with: cluster.options)
  }

  func read(_ step: ProgramStep, lines: inout [String], at now: Int64) {
    if case .starting(let since) = node.state, cluster.isBooting { startDuration = now - since }
    replies = []
    for line in step.output {
      switch link.read(line) {
      case .logLine: lines.append(cluster.options.plan.secrets.masking(line))
      case .stray(let detail):
        cluster.verdicts.fail(.driverWorks, "answered no request", at: node, detail: detail)
      case .misfit(let misfit):
        let kind: String = "found no value in the response to \(misfit.operation)"
        cluster.verdicts.fail(.driverWorks, kind, at: node, detail: misfit.detail)
      case .reply(let body) where !node.state.isStarting: replies.append(body)
      case .reply(let body) where body["type"]?.string == "init_ok":
        node.becomeReady()
        cluster.verdicts.refusals.noteSuccess(of: node.id)
      case .reply:
        lines.append(line)
        hasRefusedInit = true
        isOverdue = false
      }
    }
  }

  func excuse(for end: ProgramFailure) -> ProcessFaults.Excuse { .recentFault }

  func judge(_ exit: ProgramExit) {
    guard !cluster.isBooting else { return exit.failBoot() }
    // One that cannot connect may give up before it answers init.
    if node.state == .ready {
      cluster.verdicts.fail(
        .driverWorks, exit.kind, at: node, detail: exit.detail, hints: exit.hints)
    }
    exit.restart()
  }

  func begin(with effects: inout Effects<Frame>) {
    worker.planOperation(with: &effects)
    effects.setTimer(NodeTimer.end, after: cluster.options.end - effects.now)
  }

  func timerFired(_ timer: NodeTimer, with effects: inout Effects<Frame>) {
    switch timer {
    case .operation: worker.beginOperation(with: &effects)
    case .timeout: timeOut(with: &effects)
    case .end: pool.approachEnd(as: worker, with: &effects)
    case .alert, .wakeUp, .failure: break
    }
  }

  func observe(_ segments: [Segment], hasWritten: Bool) {}

  func act(with effects: inout Effects<Frame>) -> Bool {
    if let reply = replies.first, pending.take() != nil {
      cluster.verdicts.count(.driverWorks)
      if isOverdue { pool.progress.lateAnswers += 1 }
      isOverdue = false
      worker.accept(reply, with: &effects)
    } else if let life = pending?.life, node.state != .ready || node.lives != life {
      pending = nil
      worker.giveUp(isDefinite: false, with: &effects)
    }
    if case .starting(let since) = node.state, !isOverdue {
      askedAt = cluster.localTime(since)
      let deadline: LocalTime = askedAt + Nanoseconds(2 * startDuration) + pool.workload.timeout
      effects.setTimer(NodeTimer.timeout, after: max(.zero, deadline - effects.now))
    }
    guard node.state == .ready, pending == nil, let body = worker.nextMessage(with: &effects) else {
      return false
    }
    link.send(body)
    pending = (body, node.lives)
    askedAt = effects.now
    isOverdue = false
    effects.setTimer(NodeTimer.timeout, after: pool.workload.timeout)
    return true
  }

  /// A driver that does not answer is replaced, as Jepsen replaces a client.
  ///
  /// After the heal that would cure a library that hangs. A sound one may still wait for a retransmission or
  /// an election, so the driver gets all of the time for recovery.
  private func timeOut(with effects: inout Effects<Frame>) {
    guard pending != nil || node.state.isStarting else { return }
    guard !cluster.heal.hasHappened || worker.isExcused || hasRefusedInit else {
      effects.note("the driver of \(node.id) has not answered within its timeout")
      return isOverdue = true
    }
    effects.note("the driver of \(node.id) times out, and starts again")
    worker.lastError = "a timeout"
    pool.progress.kills += 1
    node.stop(as: .due(at: 0))
  }
}

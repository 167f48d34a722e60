import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
import Simulation
import Supervisor
import Text

/// One of Jepsen's workers: it invokes the operations of the workload for a driver, and records how they end.
final class Worker {
  /// Once only recovery remains to be shown, a client waits no longer for its next operation, whatever the rate.
  private static let longestGap: Nanoseconds = .seconds(1)

  let node: HostedNode
  var lastError: String?
  private(set) var isDone: Bool = false
  /// When its final operations began.
  private(set) var finalStart: LocalTime?
  /// Whether all of them have been made.
  private(set) var hasReadAll: Bool = false
  private(set) var sources: ReadSources = ReadSources()
  /// The servers of its role that have sent data to its node since the last request to a driver there, the latest last.
  var responders: [NodeID] = []
  /// When an operation that began after the heal was last served.
  private(set) var servedAt: LocalTime?
  /// Whether that shows its recovery, since no error has cast doubt on it.
  private(set) var hasRecovered: Bool = false
  private unowned let pool: DriverPool
  /// Jepsen's process number grows by the number of clients after each unknown outcome.
  private var generation: Int = 0
  private var open: (operation: OperationID, request: Request, isAfterHeal: Bool)?
  /// The disk errors of all nodes when the last write began.
  private var diskErrors: Int = 0
  private var finalCount: Int = 0
  private var nextFinal: Request?
  /// When a final read that has failed is sent again.
  private var retryTime: LocalTime = LocalTime(nanoseconds: 0)
  private var hasFailed: Bool = false
  private var hasSucceeded: Bool = false

  init(on node: HostedNode, in pool: DriverPool) {
    self.node = node
    self.pool = pool
  }

  private var cluster: Cluster { pool.cluster }
  private var options: ServerOptions { cluster.options }
  private var progress: WorkloadProgress { pool.progress }
  private var workload: WorkloadOptions.Name { pool.workload.workload }
  var number: Int { node.id.denseIndex - options.cluster.serverCount }
  var process: ProcessID { ProcessID(Int64(number + generation * options.cluster.clients.count)) }

  var server: HostedNode { cluster.server(of: node) }
  var hasOnlyFailed: Bool { hasFailed && !hasSucceeded }
  /// Whether it may rightly go without service for as long as the others have it.
  var takesTurns: Bool { workload == .lock }
  /// A clause about its last error, if it has had one.
  var lastWords: String { lastError.map { ", and last saw \($0)" } ?? "" }
  /// Whether it may fail for good, since a server has.
  var isExcused: Bool { server.isGone || cluster.verdicts.waiver != nil }

  /// Ends its work if it has shown all that a workload without final reads asks of it.
  func leaveIfDone(at now: LocalTime) {
    guard open == nil, !workload.hasFinalPhase, cluster.heal.hasHappened, now >= pool.endOfWork
    else {
      return
    }
    if finalStart == nil, !pool.needsEvidence(from: self) { isDone = true }
  }

  /// Goes on with a process that was overdue, about whose recovery its stand-in has shown nothing.
  func startOver(with effects: inout Effects<Frame>) {
    guard finalStart == nil else { return }
    generation += 1
    hasRecovered = false
    isDone = false
    if open == nil { planOperation(with: &effects) }
  }

  /// Begins its final operations, unless another is still open.
  func beginFinalPhase(with effects: inout Effects<Frame>) {
    guard open == nil else { return }
    (finalStart, isDone) = (effects.now, false)
    planFinal(with: &effects)
  }

  func planOperation(with effects: inout Effects<Frame>) {
    guard finalStart == nil else { return planFinal(with: &effects) }
    guard let interval = pool.workload.interval else { return }
    let usual: Nanoseconds = interval * Int64(options.cluster.clients.count)
    let paced: Nanoseconds = cluster.pacer?.gap(of: node.id, atFullRate: usual) ?? usual
    let isOwed: Bool = paced > usual && cluster.heal.hasHappened && pool.needsEvidence(from: self)
    let mean: Nanoseconds = isOwed ? min(paced, usual * 8) : paced
    let due: LocalTime = workload.hasFinalPhase ? options.heal : options.end
    let longest: Nanoseconds = max(.zero, due - effects.now) + Self.longestGap
    let gap: Nanoseconds = min(effects.choose().between(.zero, mean * 2), longest)
    effects.setTimer(NodeTimer.operation, after: gap)
  }

  func joinBurst(with effects: inout Effects<Frame>) {
    guard open == nil, finalStart == nil, cluster.pacer?.isLate(node.id) == true else { return }
    planOperation(with: &effects)
  }

  private func planFinal(with effects: inout Effects<Frame>) {
    let next: (Request, delay: Nanoseconds)? =
      pool.generator.finalRequest(of: number, after: finalCount)
    hasReadAll = next == nil
    let limit: Nanoseconds = workload.hasSweep ? options.patience / 2 : WorkloadOptions.finalTime
    guard let start = finalStart, let (request, delay) = next,
      finalCount == 0 || [.queue, .topic].contains(workload) || effects.now + delay < start + limit
    else { return isDone = true }
    finalCount += 1
    nextFinal = request
    effects.setTimer(NodeTimer.operation, after: delay)
  }

  func beginOperation(with effects: inout Effects<Frame>) {
    // Those that leave make room for the others, which may want the same lock or the same rows.
    leaveIfDone(at: effects.now)
    guard open == nil, !isDone else { return }
    let rests: Bool =
      workload.hasFinalPhase && cluster.heal.hasHappened
      && !pool.keepsWorking(self, at: effects.now)
    guard nextFinal != nil || !rests else { return }
    guard nextFinal != nil || node.state == .ready else { return planOperation(with: &effects) }
    let request: Request = nextFinal.take() ?? pool.request(of: number, by: effects.choose())
    if pool.withholds(request, from: self, at: effects.now) {
      // A queue that this lets fill up may refuse the others.
      cluster.calm.disturb()
      return planOperation(with: &effects)
    }
    if case .message = request.course { cluster.calm.noteRequest(of: node.id, at: effects.now) }
    if !request.isReadOnly { diskErrors = cluster.diskErrorCount }
    let operation: OperationID = effects.invoke(
      Invocation(
        process: process, function: request.function, key: request.key, input: request.input))
    progress.observeInvocation()
    cluster.monitor?.seeInvocation(at: node.id)
    open = (operation, request, cluster.heal.hasHappened)
  }

  /// What to send to a driver that is idle; an operation that needs no driver completes here.
  func nextMessage(with effects: inout Effects<Frame>) -> JSON? {
    guard let request = open?.request, effects.now >= retryTime else { return nil }
    switch request.course {
    case .message(let body):
      return cluster.context.dye?.applied(
        toRequest: body, ofOperation: open?.operation.position ?? 0) ?? body
    case .local(let completion):
      complete(as: completion, with: &effects)
      return nil
    }
  }

  func accept(_ reply: JSON, with effects: inout Effects<Frame>) {
    let reply: JSON = cluster.context.dye?.removed(fromReply: reply) ?? reply
    guard let request = open?.request, case .message(let body) = request.course else {
      preconditionFailure("a driver is only given an open request")
    }
    guard reply["type"]?.string != "error" else {
      return accept(error: reply, to: request, with: &effects)
    }
    let type: String = body["type"]?.string ?? ""
    do throws(MalformedReply) {
      _ = try reply.field("type", as: "\(type)_ok") { $0.string == "\(type)_ok" ? () : nil }
      let meaning: Interpretation = try pool.generator.interpret(reply, to: request, of: number)
      if type == "acquire" { observeService(at: effects.now) }
      if workload == .lock { tell(stepOfLock: type, meaning: meaning, with: &effects) }
      switch meaning {
      case .result(let value):
        if workload != .lock { observeService(at: effects.now) }
        complete(as: .ok(value), with: &effects)
      case .next(let next): open?.request = next
      }
    } catch {
      let detail: String =
        "answered \(body.line.clipped(to: 200)) with \(reply.line.clipped(to: 200))"
      guard let (anomaly, why) = error.anomaly else {
        let kind: String = "answered \(type) without \(error.expectation)"
        return cluster.verdicts.fail(.driverWorks, kind, at: node, detail: detail)
      }
      cluster.verdicts.overrule(
        with: Rule("log", why, because: why).broken(anomaly, detail: "\(node.id) \(detail): \(why)")
          .observed(at: node.id))
    }
  }

  /// The history has one operation for all steps under a lock, so a story needs these notes.
  private func tell(
    stepOfLock type: String, meaning: Interpretation, with effects: inout Effects<Frame>
  ) {
    guard case .next(let next) = meaning, type != "release" else {
      return effects.note("\(node.id) releases the lock")
    }
    if type == "acquire" {
      return effects.note("\(node.id) acquires the lock, and reads the counter")
    }
    guard case .integer(let value) = next.pendingResult else {
      return effects.note("the counter refuses the stale fencing token of \(node.id)")
    }
    effects.note("\(node.id), which had read \(value - 1), writes \(value) to the counter")
  }

  private func accept(error reply: JSON, to request: Request, with effects: inout Effects<Frame>) {
    let code: ErrorCode? = reply["code"]?.integer.flatMap(ErrorCode.init)
    guard !request.isAnswered(by: code, in: workload) else {
      observeService(at: effects.now)
      return complete(as: request.isReadOnly ? .ok(.none) : .fail, with: &effects)
    }
    if effects.isNarrated, !(20...30).contains(code?.rawValue ?? 0) {
      effects.note("\(node.id) gets \(reply.line.clipped(to: 200))")
    }
    progress.observe(error: reply)
    lastError = reply.line.clipped(to: 200)
    // A commit whose sync has failed may be on the disk all the same, and come back at the next recovery.
    let isDefinite: Bool = code?.isDefinite == true && cluster.diskErrorCount == diskErrors
    giveUp(isDefinite: isDefinite, with: &effects)
  }

  private func observeService(at now: LocalTime) {
    guard let (_, request, isAfterHeal) = open else { return }
    hasSucceeded = true
    cluster.calm.noteService(of: node.id, with: request.function)
    progress.observeService(of: request, isAfterHeal: isAfterHeal, at: now)
    if isAfterHeal {
      servedAt = now
      hasRecovered = true
    }
  }

  private func observeRefusal(at now: LocalTime) {
    guard let (_, request, isAfterHeal) = open else { return }
    hasFailed = true
    cluster.calm.noteRefusal(of: node.id, with: request.function, at: now)
    if isAfterHeal { progress.refusalsAfterHeal += 1 }
    guard isAfterHeal, finalStart == nil else { return }
    progress.observeRefusal(of: request)
    // One success soon after the heal does not excuse errors until the end.
    if !workload.hasFinalPhase, now < options.end { hasRecovered = false }
  }

  func giveUp(isDefinite: Bool, with effects: inout Effects<Frame>) {
    observeRefusal(at: effects.now)
    // The counter behind a lock has been written, whatever becomes of the release.
    if workload == .lock, let result = open?.request.pendingResult {
      return complete(as: .ok(result), with: &effects)
    }
    let isReadOnly: Bool = open?.request.isReadOnly == true
    guard isReadOnly, finalStart != nil, workload != .kafka else {
      return complete(as: isDefinite || isReadOnly ? .fail : .info, with: &effects)
    }
    retryTime = effects.now + NodeTimer.pollInterval
  }

  private func complete(as completion: Completion, with effects: inout Effects<Frame>) {
    guard let (operation, request, _) = open.take() else {
      preconditionFailure("only an open operation ends")
    }
    effects.cancelTimer(NodeTimer.timeout)
    effects.complete(operation, as: completion)
    if case .ok = completion, finalStart != nil { sources.add(responders.last) }
    if case .ok = completion, !request.isReadOnly {
      cluster.monitor?.seeAcknowledgement(at: node.id)
    }
    if workload.hasFinalPhase, cluster.heal.hasHappened,
      finalStart == nil, effects.now < options.end + options.patience
    {
      progress.postpone(by: effects.now - options.heal)
    }
    progress.observe(completion, of: request, isFinal: finalStart != nil)
    pool.dequeues.observe(completion, of: request, on: node)
    pool.jobs?.observe(completion, of: request, at: effects.now)
    if completion == .info {
      generation += 1
      pool.generator.retire(number)
    }
    planOperation(with: &effects)
  }
}

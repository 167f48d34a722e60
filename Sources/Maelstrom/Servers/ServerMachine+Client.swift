import Determinism
import Histories
import ProtocolKit
import Simulation
import Supervisor
import Text

/// A client: it gives its driver the operations of the workload, one at a time, and ends the run.
///
/// Without a final phase it works on after the faults have healed, which shows what they have lost. With
/// one it rests during the quiet phase, and then repeats its final reads until they succeed. Faults can keep
/// a kind of operation from ever succeeding, so in both cases the end waits until each kind has.
extension ServerMachine {
  private static let pollInterval: Nanoseconds = .milliseconds(100)

  private var options: ServerOptions { session.options }
  private var worker: Int { node.id.denseIndex - options.cluster.serverCount }

  func beginClient(with effects: inout Effects<Frame>) {
    guard options.workload != nil else { return }
    planOperation(with: &effects)
    effects.setTimer(Timer.end, after: options.end - effects.now)
  }

  private func planOperation(with effects: inout Effects<Frame>) {
    guard node.client.finalStart == nil else { return planFinal(with: &effects) }
    guard let interval = options.workload?.interval else { return }
    let mean: Nanoseconds = interval * Int64(options.cluster.clients.count)
    effects.setTimer(Timer.operation, after: effects.choose().between(.zero, mean * 2))
  }

  private func planFinal(with effects: inout Effects<Frame>) {
    guard let start = node.client.finalStart,
      let (request, delay) = session.workload?.finalRequest(
        of: worker, after: node.client.finalCount),
      node.client.finalCount == 0 || effects.now + delay < start + WorkloadOptions.finalTime
    else { return node.client.isDone = true }
    node.client.finalCount += 1
    node.client.planned = request
    effects.setTimer(Timer.operation, after: delay)
  }

  func beginOperation(with effects: inout Effects<Frame>) {
    guard node.client.open == nil, !node.client.isDone, let workload = options.workload else {
      return
    }
    let rests: Bool =
      workload.workload.hasFinalPhase && session.hasHealed && !worksOn(at: effects.now)
    guard node.client.planned != nil || !rests else { return }
    guard node.client.planned != nil || node.state == .ready else {
      return planOperation(with: &effects)
    }
    guard
      let request = node.client.planned.take()
        ?? session.workload?.request(of: worker, by: effects.choose())
    else { return }
    let process = ProcessID(Int64(worker + node.client.generation * options.cluster.clients.count))
    let operation: OperationID = effects.invoke(
      Invocation(
        process: process, function: request.function, key: request.key, input: request.input))
    session.figures.operations += 1
    node.client.open = (operation, request, session.hasHealed)
  }

  /// Reads the driver's replies and gives it the open request; true if it has new input.
  func attend(to replies: [JSON], with effects: inout Effects<Frame>) -> Bool {
    guard let workload = options.workload else {
      if node.client.isDone { endTests(with: &effects) }
      return false
    }
    for reply in replies where node.client.isWaiting { accept(reply, with: &effects) }
    if node.client.isWaiting, node.state != .ready || node.lives != node.client.life {
      giveUp(isDefinite: false, with: &effects)
    }
    guard node.state == .ready else {
      guard case .starting(let since) = node.state else { return false }
      let deadline: Int64 = since + 2 * node.client.startTime + workload.timeout.count
      effects.setTimer(Timer.timeout, after: Nanoseconds(deadline - time(effects)))
      return false
    }
    guard !node.client.isWaiting, let request = node.client.open?.request,
      effects.now >= node.client.retryTime
    else { return false }
    switch request.course {
    case .local(let completion):
      complete(as: completion, with: &effects)
      return false
    case .message(let body):
      session.send(body, to: node)
      (node.client.isWaiting, node.client.life) = (true, node.lives)
      effects.setTimer(Timer.timeout, after: workload.timeout)
      return true
    }
  }

  private func accept(_ reply: JSON, with effects: inout Effects<Frame>) {
    guard let request = node.client.open?.request, case .message(let body) = request.course else {
      preconditionFailure("a driver is only given an open request")
    }
    session.counts[.driverWorks] += 1
    node.client.isWaiting = false
    guard reply["type"]?.string != "error" else {
      return accept(error: reply, to: request, with: &effects)
    }
    let type: String = body["type"]?.string ?? ""
    do throws(MalformedReply) {
      _ = try reply.field("type", as: "\(type)_ok") { $0.string == "\(type)_ok" ? () : nil }
      switch try session.workload?.interpret(reply, to: request, of: worker) {
      case .result(let value): complete(as: .ok(value), with: &effects)
      case .next(let next): node.client.open?.request = next
      case nil: preconditionFailure("a driver has a workload")
      }
    } catch {
      let detail: String =
        "answered \(body.line.clipped(to: 200)) with \(reply.line.clipped(to: 200))"
      guard let (anomaly, why) = error.anomaly else {
        let kind: String = "answered \(type) without \(error.expectation)"
        return session.fail(.driverWorks, kind, at: node, detail: detail)
      }
      session.failure = Rule("log", why, because: why).broken(
        anomaly, detail: "\(node.id) \(detail): \(why)")
    }
  }

  private func accept(error reply: JSON, to request: Request, with effects: inout Effects<Frame>) {
    let code: ErrorCode? = reply["code"]?.integer.flatMap(ErrorCode.init)
    // The server has answered, although the operation had no effect.
    let isAnswer: Bool = (20...30).contains(code?.rawValue ?? 0)
    if isAnswer, node.client.open?.isAfterHeal == true { session.hasServed = true }
    if code == .keyDoesNotExist, request.function == "read",
      options.workload?.workload == .register
    {
      return complete(as: .ok(.none), with: &effects)
    }
    if effects.isNarrated, !isAnswer {
      effects.note("\(node.id) gets \(reply.line.clipped(to: 200))")
    }
    node.client.lastError = reply.line.clipped(to: 200)
    giveUp(isDefinite: code?.isDefinite ?? false, with: &effects)
  }

  /// A driver that does not answer is replaced, as Jepsen replaces a client.
  func timeOut(with effects: inout Effects<Frame>) {
    guard node.client.isWaiting || node.state.isStarting else { return }
    effects.note("the driver of \(node.id) times out, and starts again")
    node.client.lastError = "a timeout"
    node.stop(as: .due(at: 0))
  }

  private func giveUp(isDefinite: Bool, with effects: inout Effects<Frame>) {
    node.client.isWaiting = false
    // The counter behind a lock has been written, whatever becomes of the release.
    if options.workload?.workload == .lock, let result = node.client.open?.request.pendingResult {
      return complete(as: .ok(result), with: &effects)
    }
    let isReadOnly: Bool = node.client.open?.request.isReadOnly == true
    guard isReadOnly, node.client.finalStart != nil, options.workload?.workload != .kafka else {
      return complete(as: isDefinite || isReadOnly ? .fail : .info, with: &effects)
    }
    node.client.retryTime = effects.now + Self.pollInterval
  }

  private func complete(as completion: Completion, with effects: inout Effects<Frame>) {
    guard let (operation, request, isAfterHeal) = node.client.open.take() else {
      preconditionFailure("only an open operation ends")
    }
    effects.cancelTimer(Timer.timeout)
    effects.complete(operation, as: completion)
    if options.workload?.workload.hasFinalPhase == true, session.hasHealed, worksOn(at: effects.now)
    {
      session.postponement = max(session.postponement, sinceHeal(effects.now))
    }
    // A consumer's own restart asks nothing of the servers, and final reads are repeated anyway.
    if request.function != "crash", node.client.finalStart == nil,
      session.hasSucceeded[request.function] == nil
    {
      session.hasSucceeded[request.function] = false
    }
    if case .ok = completion {
      session.hasSucceeded[request.function] = true
      session.figures.successes += 1
      if isAfterHeal, case .message = request.course { session.hasServed = true }
    }
    if completion == .info {
      node.client.generation += 1
      session.workload?.retire(worker)
    }
    planOperation(with: &effects)
  }

  /// Called from the end of the quiet phase on, until all clients are done and all servers ready.
  func approachEnd(with effects: inout Effects<Frame>) {
    effects.setTimer(Timer.end, after: Self.pollInterval)
    guard session.hasHealed, let workload = options.workload else { return }
    let sinceEnd: Nanoseconds = effects.now - options.end - session.postponement
    if workload.workload.hasFinalPhase, node.client.finalStart == nil,
      worksOn(at: effects.now) || sinceEnd < .zero
    {
      return
    }
    if node.client.open == nil, node.client.finalStart == nil, workload.workload.hasFinalPhase {
      node.client.finalStart = effects.now
      planFinal(with: &effects)
    } else if !workload.workload.hasFinalPhase, hasEvidence || workload.interval == nil {
      node.client.isDone = node.client.open == nil
    }
    guard sinceEnd >= options.patience else {
      return endIfFinished(with: &effects)
    }
    let limit: String =
      "\(DurationText.format(options.patience)) after the quiet phase (ready_within)"
    if let late = lateServer {
      session.fail(
        .recovers, "was not ready again", at: late, detail: "\(late.lack) until \(limit)")
    } else if !session.hasServed, session.waiver == nil, workload.interval != nil {
      let last: String = node.client.lastError.map { ", and last saw \($0)" } ?? ""
      let detail: String = "had no operation succeed from the heal until \(limit)\(last)"
      session.fail(.servesAgain, "was never served again", at: node, detail: detail)
    } else {
      if workload.workload.hasFinalPhase, let other = unfinishedClient {
        let doubt: Caveats.Claim.Kind = .undecided("the final read of \(other.id) never succeeded")
        session.doubts.append(Caveats.Claim(ServerRule.servesAgain.rule.slug, kind: doubt))
      }
      end(with: &effects)
    }
  }

  /// Whether `serves-again` and `stats` can pass; until then a run that ended would be undecided.
  private var hasEvidence: Bool { session.hasServed && session.hasSucceeded.allSatisfy(\.value) }

  /// Whether the rest before the final reads must wait for a kind of operation that has never succeeded.
  private func worksOn(at now: LocalTime) -> Bool {
    !session.hasSucceeded.allSatisfy(\.value) && sinceHeal(now) < options.patience
  }

  private func sinceHeal(_ now: LocalTime) -> Nanoseconds {
    now - LocalTime(nanoseconds: options.chaos.count)
  }

  private var unfinishedClient: HostedNode? {
    session.nodes.first { $0.isClient && !$0.isGone && !$0.client.isDone }
  }

  private var lateServer: HostedNode? {
    session.nodes.first {
      !$0.isClient && !$0.isGone && $0.state != .ready && $0.damage == nil && session.waiver == nil
    }
  }

  private func endIfFinished(with effects: inout Effects<Frame>) {
    if unfinishedClient == nil, lateServer == nil { end(with: &effects) }
  }

  /// The run ends with its last test program, whether or not the servers have had time to recover.
  private func endTests(with effects: inout Effects<Frame>) {
    guard unfinishedClient == nil else { return }
    if let late = lateServer, sinceHeal(effects.now) >= options.patience {
      let limit: String = DurationText.format(options.patience)
      let detail: String = "\(late.lack) until \(limit) after the heal (ready_within)"
      session.fail(.recovers, "was not ready again", at: late, detail: detail)
    }
    // The recovery of others says nothing about one that has not had its time.
    if lateServer != nil { session.counts[.recovers] = 0 }
    end(with: &effects)
  }

  private func end(with effects: inout Effects<Frame>) {
    guard session.failure == nil else { return }
    if session.hasServed { session.counts[.servesAgain] += 1 }
    // Without a drain, what is still in the queue would count as lost.
    if options.workload?.workload == .queue, session.workload?.finalRequest(of: 0, after: 1) != nil
    {
      session.historyWaiver = session.historyWaiver ?? "a queue that was never drained"
      let doubt: Caveats.Claim.Kind = .undecided("no drain succeeded")
      session.doubts.append(Caveats.Claim(ServerRule.servesAgain.rule.slug, kind: doubt))
    }
    session.hasEnded = true
    effects.endRun()
  }
}

import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
import Simulation
import Supervisor
import Text

/// A client: it gives its driver the operations of the workload, one at a time.
extension ServerMachine {
  static let pollInterval: Nanoseconds = .milliseconds(100)

  var options: ServerOptions { session.options }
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

  func planFinal(with effects: inout Effects<Frame>) {
    guard let start = node.client.finalStart,
      let (request, delay) = progress.workload?.finalRequest(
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
      workload.workload.hasFinalPhase && progress.hasHealed && !worksOn(at: effects.now)
    guard node.client.planned != nil || !rests else { return }
    guard node.client.planned != nil || node.state == .ready else {
      return planOperation(with: &effects)
    }
    guard
      let request = node.client.planned.take()
        ?? progress.workload?.request(of: worker, by: effects.choose())
    else { return }
    let process = ProcessID(Int64(worker + node.client.generation * options.cluster.clients.count))
    let operation: OperationID = effects.invoke(
      Invocation(
        process: process, function: request.function, key: request.key, input: request.input))
    progress.observeInvocation()
    node.client.open = (operation, request, progress.hasHealed)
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
      node.driver.send(body)
      (node.client.isWaiting, node.client.life) = (true, node.lives)
      effects.setTimer(Timer.timeout, after: workload.timeout)
      return true
    }
  }

  private func accept(_ reply: JSON, with effects: inout Effects<Frame>) {
    guard let request = node.client.open?.request, case .message(let body) = request.course else {
      preconditionFailure("a driver is only given an open request")
    }
    verdicts.count(.driverWorks)
    node.client.isWaiting = false
    guard reply["type"]?.string != "error" else {
      return accept(error: reply, to: request, with: &effects)
    }
    let type: String = body["type"]?.string ?? ""
    do throws(MalformedReply) {
      _ = try reply.field("type", as: "\(type)_ok") { $0.string == "\(type)_ok" ? () : nil }
      switch try progress.workload?.interpret(reply, to: request, of: worker) {
      case .result(let value): complete(as: .ok(value), with: &effects)
      case .next(let next): node.client.open?.request = next
      case nil: preconditionFailure("a driver has a workload")
      }
    } catch {
      let detail: String =
        "answered \(body.line.clipped(to: 200)) with \(reply.line.clipped(to: 200))"
      guard let (anomaly, why) = error.anomaly else {
        let kind: String = "answered \(type) without \(error.expectation)"
        return verdicts.fail(.driverWorks, kind, at: node, detail: detail)
      }
      verdicts.overrule(
        with: Rule("log", why, because: why).broken(anomaly, detail: "\(node.id) \(detail): \(why)")
      )
    }
  }

  private func accept(error reply: JSON, to request: Request, with effects: inout Effects<Frame>) {
    let code: ErrorCode? = reply["code"]?.integer.flatMap(ErrorCode.init)
    // The server has answered, although the operation had no effect.
    let isAnswer: Bool = (20...30).contains(code?.rawValue ?? 0)
    if isAnswer, node.client.open?.isAfterHeal == true { progress.observeService() }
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
    if options.workload?.workload.hasFinalPhase == true, progress.hasHealed,
      worksOn(at: effects.now)
    {
      progress.postpone(by: sinceHeal(effects.now))
    }
    progress.observe(completion, of: request, isFinal: node.client.finalStart != nil)
    if case .ok = completion, isAfterHeal, case .message = request.course {
      progress.observeService()
    }
    if completion == .info {
      node.client.generation += 1
      progress.workload?.retire(worker)
    }
    planOperation(with: &effects)
  }
}

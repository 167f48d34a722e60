import Determinism
import Histories
import OrreryCapture
import OrreryDrivers
import ProtocolKit
import Supervisor

/// The final reads of a server that has no client, made by a copy of a driver with another `ORRERY_SERVER`.
///
/// Such a server may be a standby that serves nobody, so only answers count: an error, an exit or silence just
/// leaves it unread. No other operation is open, so a read can enter the history at the instant of its answer.
final class Visit {
  private static let mostErrors: Int = 20

  let server: HostedNode
  private(set) var hasReadAll: Bool = false
  private(set) var sources: ReadSources = ReadSources()
  private unowned let pool: DriverPool
  private let worker: Worker
  private let deadline: LocalTime
  /// Nil once it is over.
  private var process: DriverProcess?
  /// The read that was last sent.
  private var request: Request?
  private var answers: Int = 0
  private var errors: Int = 0
  private var retryTime: LocalTime = LocalTime(nanoseconds: 0)

  init(to server: HostedNode, by worker: Worker, in pool: DriverPool, until deadline: LocalTime) {
    self.server = server
    self.worker = worker
    self.pool = pool
    self.deadline = deadline
    guard let number = worker.node.startCopy(for: server, in: pool.cluster) else { return }
    var link: DriverLink = DriverLink(to: worker.node.host, command: number)
    link.initialize(
      as: worker.node, of: server, for: pool.workload, in: pool.cluster, numbered: messageID)
    process = DriverProcess(link: link)
  }

  var isOver: Bool { process == nil }

  /// Apart from those of the driver and of other visits, since a server may take it for an idempotency key.
  private var messageID: Int64 {
    Int64((server.id.denseIndex + 1) * 1_000_000 + answers + errors + (request == nil ? 0 : 1))
  }

  func read(_ step: ProgramStep, lines: inout [String]) {
    guard let process else { return }
    let secrets: Secrets = pool.cluster.options.plan.secrets
    for output in step.commandOutput where output.command == process.command {
      if case .reply(let body) = process.link.read(output.line) {
        process.reply = process.reply ?? body.masking(secrets.withoutWords, except: ["type"])
      } else {
        lines.append(secrets.masking(output.line))
      }
    }
    for case (let number, .ended) in step.commandEvents where number == process.command {
      self.process = nil
    }
    if step.failure != nil { self.process = nil }
  }

  /// Acts after a step; returns true if the copy has new input.
  func act(with effects: inout Effects<Frame>) -> Bool {
    guard let process else { return false }
    if let reply = process.reply.take(), process.request != nil {
      process.becomeIdle()
      accept(reply, with: &effects)
    }
    let next: Request? = pool.generator.finalRequest(of: worker.number, after: answers)?.0
    guard let next, case .message(let body) = next.course, errors < Self.mostErrors,
      effects.now < deadline
    else {
      hasReadAll = next == nil
      if let number = process.command { worker.node.host.kill(command: number) }
      self.process = nil
      return false
    }
    guard process.request == nil, effects.now >= retryTime else { return false }
    (request, process.request, worker.responders) = (next, next.function, [])
    process.link.send(body, numbered: messageID)
    return true
  }

  private func accept(_ reply: JSON, with effects: inout Effects<Frame>) {
    let type: String? = reply["type"]?.string
    if type == "corrupt" {
      pool.cluster.verdicts.record(corruption: reply, from: server, at: worker.node)
    }
    guard let request else { return errors = type == "init_ok" ? 0 : Self.mostErrors }
    guard let value = result(of: request, in: reply) else {
      errors += 1
      return retryTime = effects.now + NodeTimer.pollInterval
    }
    answers += 1
    sources.add(worker.responders.last)
    let operation: OperationID = effects.invoke(
      Invocation(
        process: worker.process, function: request.function, key: request.key, input: request.input)
    )
    effects.note("\(worker.node.id) has this answer from \(worker.responders.last ?? server.id)")
    effects.complete(operation, as: .ok(value))
  }

  private func result(of request: Request, in reply: JSON) -> Value? {
    guard reply["type"]?.string == "\(request.function)_ok" else {
      let code: ErrorCode? = reply["code"]?.integer.flatMap(ErrorCode.init)
      return request.isAnswered(by: code, in: pool.workload.workload) ? Value.none : nil
    }
    let meaning: Interpretation? =
      try? pool.generator.interpret(reply, to: request, of: worker.number)
    guard case .result(let value)? = meaning else { return nil }
    return value
  }
}

extension HostedNode {
  /// Starts a further process of its driver; returns the number of that command.
  func startCopy(for server: HostedNode, in cluster: Cluster) -> Int? {
    let own: [ServerProgram.Pair] = variables.map {
      $0.name == "ORRERY_SERVER" ? ServerProgram.Pair(name: $0.name, text: server.host.name) : $0
    }
    let all: [ServerProgram.Pair] =
      own + cluster.options.controlVariables(of: self, seed: cluster.seed)
    return try? host.execute(program.expand(command, with: all, replies: true))
  }
}

import Determinism
import OrreryCapture
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation
import Supervisor
import Text

/// The control interface of one run: it answers the requests of all nodes, or hands them on.
final class ControlDesk {
  private static let overview: String =
    "there are POST /faults, POST /heal, GET /healed, GET /logs/NODE, GET /files/NODE/PATH, "
    + "POST /commands/NODE and POST /operations"

  let steerer: Steerer
  /// The words of the faults `command` that programs have asked for.
  private(set) var askedCommands: [[String]] = []
  private let cluster: Cluster
  private let options: ServerOptions
  private let log: ClusterLog
  private let verdicts: Verdicts
  private var logs: [NodeLog]

  init(of cluster: Cluster) {
    self.cluster = cluster
    options = cluster.options
    log = cluster.log
    verdicts = cluster.verdicts
    steerer = Steerer(of: cluster)
    logs = options.plan.names.map { _ in NodeLog() }
  }

  /// Takes in what a node has logged and asked at one instant.
  func attend(to node: HostedNode, having lines: [String], isBooting: Bool) {
    for line in lines { logs[node.id.denseIndex].add(line) }
    for call in node.host.takeControlCalls() {
      do throws(HTTPResponse) {
        try take(Caller(call: call, node: node.id), from: node, isBooting: isBooting)
      } catch {
        call.response = error
      }
    }
  }

  private func take(_ caller: Caller, from node: HostedNode, isBooting: Bool) throws(HTTPResponse) {
    let request: HTTPRequest = caller.call.request
    if request.path.hasPrefix("/logs/") {
      try request.require("GET", parameter: "since")
      return caller.call.response = try lines(for: request)
    }
    if request.path.hasPrefix("/files/") {
      try request.require("GET")
      let (target, path): (NodeID, Substring) = try self.node(in: request)
      return caller.call.response = try NodeAccess(cluster: cluster, node: cluster[target]).file(
        at: path.isEmpty ? "/" : path)
    }
    let isCommand: Bool = request.path.hasPrefix("/commands/")
    guard isCommand || ["/faults", "/heal", "/healed", "/operations"].contains(request.path) else {
      throw HTTPResponse(.notFound, text: "no such path; \(Self.overview)")
    }
    try request.require(request.path == "/healed" ? "GET" : "POST")
    guard !isBooting else {
      throw HTTPResponse(.unavailable, text: "the cluster is still starting")
    }
    guard options.clients.maySteer || request.path == "/healed" else {
      throw HTTPResponse(
        .conflict, text: "\(request.path) is for test programs, and this scenario has a workload")
    }
    switch request.path {
    case _ where isCommand:
      try NodeAccess(cluster: cluster, node: cluster[self.node(in: request).node]).run(for: caller)
    case "/faults":
      try steerer.inject(fault(in: request), for: caller)
      log.add(mark: FaultRequest.mark, of: node)
    case "/heal": steerer.askForHeal(for: caller)
    case "/healed": steerer.wait(for: caller)
    default: caller.call.response = try record(request, of: node)
    }
  }

  private func fault(in request: HTTPRequest) throws(HTTPResponse) -> FaultRequest {
    do throws(ScenarioError) {
      let source: SourceText = try SourceText(bytes: request.body, file: "request")
      let fault: FaultRequest = try FaultRequest(source, in: options.control.scenario)
      try options.refuse([fault.kind], at: fault.action)
      for (key, value) in fault.entries.prefix(1).flatMap(\.scripted) where key == "command" {
        if case .names(let words) = value { askedCommands.append(words) }
      }
      try refuseName(in: fault)
      return fault
    } catch {
      throw HTTPResponse(.badRequest, text: error.render())
    }
  }

  private func refuseName(in fault: FaultRequest) throws(ScenarioError) {
    var name: String?
    if case .text(let text) = fault.entries.first?.scripted.first(where: { $0.name == "name" })?
      .value
    {
      name = text
    }
    guard let (message, hint) = options.complaint(about: fault.kind, name: name) else { return }
    throw fault.action.failure(message, hint: hint)
  }

  private func record(_ request: HTTPRequest, of node: HostedNode) throws(HTTPResponse)
    -> HTTPResponse
  {
    guard options.checker != nil else {
      throw HTTPResponse(
        .conflict, text: "nothing would judge this operation; add clients.checker to the scenario")
    }
    guard !verdicts.operations.isFull else {
      let reason: String = "the recorded operations exceed \(RecordedHistory.mebibytes) MiB"
      if verdicts.operations.overflow() { verdicts.leaveUndecided(.history, because: reason) }
      throw HTTPResponse(.contentTooLarge, text: reason)
    }
    let line: String = try verdicts.operations.add(request.body, of: node)
    log.recording?.details?.noteRecordedEvent(
      of: node.id.denseIndex, length: verdicts.operations.bytes.count)
    log.recording?.operations += options.plan.secrets.masking(line).utf8
    return HTTPResponse(json: "{}")
  }

  /// The node that the second part of a path names, and what follows that.
  private func node(in request: HTTPRequest) throws(HTTPResponse) -> (node: NodeID, rest: Substring)
  {
    let tail: Substring = request.path.dropFirst().drop { $0 != "/" }.dropFirst()
    let name: String = String(tail.prefix { $0 != "/" })
    guard let nodes = options.cluster.nodes(named: name), let node = nodes.first else {
      throw HTTPResponse(.notFound, text: "unknown node \"\(name)\"; there are \(options.cluster)")
    }
    guard nodes.count == 1 else {
      let all: String = Sentence.list(nodes.map(\.description))
      throw HTTPResponse(.badRequest, text: "\(name) stands for \(all); name one of them")
    }
    return (node, tail.dropFirst(name.count))
  }

  private func lines(for request: HTTPRequest) throws(HTTPResponse) -> HTTPResponse {
    let node: NodeID = try node(in: request).node
    let digits: Substring = request.query.isEmpty ? "0" : request.query.dropFirst("since=".count)
    guard let first = Int(digits), first >= 0 else {
      throw HTTPResponse(.badRequest, text: "since must be a number of lines, as in ?since=120")
    }
    return logs[node.denseIndex].response(from: first)
  }
}

extension HTTPRequest {
  /// Refuses any other method, and any other parameter.
  fileprivate func require(_ wanted: String, parameter: String? = nil) throws(HTTPResponse) {
    guard method == wanted else {
      var refusal: HTTPResponse = HTTPResponse(.methodNotAllowed, text: "\(path) takes \(wanted)")
      refusal.fields = ["Allow: \(wanted)"]
      throw refusal
    }
    guard !query.isEmpty, parameter.map({ query.hasPrefix($0 + "=") }) != true else { return }
    let known: String = parameter.map { "only the parameter \($0)" } ?? "no parameter"
    throw HTTPResponse(.badRequest, text: "\(path) takes \(known)")
  }
}

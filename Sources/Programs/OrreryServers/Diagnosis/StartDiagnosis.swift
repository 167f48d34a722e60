import Determinism
import OrreryDrivers
import OrreryTCP
import ProtocolKit
import Supervisor
import Text

/// Says what a node that is not ready waits for, from what the kernels know.
struct StartDiagnosis {
  /// The attempts of a node to reach a port that was closed to it.
  private typealias Attempt = (target: HostedNode, rejection: PortSurvey.Rejection)

  let node: HostedNode
  let cluster: Cluster

  private var options: ServerOptions { cluster.options }

  /// Why the node is not ready at the end of its time, in clauses.
  func obstacles(at now: Int64) -> [String] {
    let mistakes: Mistakes = node.mistakes(under: options)
    let others: [String] = cluster.nodes.filter {
      $0 !== node && $0.lives > 0 && $0.state != .ready
    }
    .filter { $0.state != .finished && $0.owesReadiness }.prefix(8).map { "\($0.id)" }
    let company: String? =
      others.isEmpty
      ? nil : "\(Sentence.list(others)) \(others.count == 1 ? "is" : "are") not ready either"
    if let cause = node.causeOfFailedStarts { return [cause, company].compactMap(\.self) }
    guard node.state.isStarting, !node.failsAtEachStart else { return [company].compactMap(\.self) }
    let since: Int64 = now - options.patience.count / 3
    let peers: [String] = attempts.filter { $0.rejection.time >= since }.prefix(3)
      .map { words(for: $0) }
    let causes: [String] =
      peers + [mistakes.unresolvedName, mistakes.carriageReturn].compactMap(\.self)
    let survey: ProgramSurvey = node.host.survey
    let isAtWork: Bool = survey.isBusy || node.log.lastTime ?? .min >= since
    let patience: String? =
      causes.isEmpty && isAtWork && node.otherPorts.isEmpty
      ? "it was still \(survey.isBusy ? "computing" : "logging"), so it may only need a longer ready_within"
      : nil
    let waits: String? = survey.waits.isEmpty ? nil : survey.words
    return [listening, missedLine].compactMap(\.self) + causes
      + [patience, waits, company].compactMap(\.self)
  }

  private var listening: String? {
    guard !node.isClient else { return nil }
    let listeners: [PortSurvey.Listener] = node.host.ports.listeners
    guard !listeners.isEmpty else { return "it listens on no port" }
    let ports: String = Sentence.list(
      listeners.prefix(8).map { "\($0.port)\($0.isLoopbackOnly ? " (loopback only)" : "")" })
    let words: String = "it listens on \(listeners.count == 1 ? "port" : "ports") \(ports)"
    return node.otherPorts.isEmpty ? words : "\(words) instead, so check ready.port"
  }

  private var missedLine: String? {
    guard let wanted = node.program.readiness.line, !node.health.hasLoggedReadiness else {
      return nil
    }
    if node.host.survey.unendedLine.has(wanted) { return "it wrote that text without a line break" }
    guard !node.log.isEmpty else { return "ready.log sees only stdout and stderr, and no log file" }
    let alike: String? = node.log.lines(ofStart: true).first {
      $0.lowercased().has(wanted.lowercased())
    }
    return alike.map { "ready.log is case-sensitive, and it logged \"\($0.clipped(to: 200))\"" }
  }

  private var attempts: [Attempt] {
    cluster.nodes.flatMap { target in
      target.host.ports.rejections.filter {
        $0.sender ?? target.id.denseIndex == node.id.denseIndex
      }
      .map { (target, $0) }
    }
  }

  private func words(for attempt: Attempt) -> String {
    let (target, rejection): Attempt = attempt
    let name: String = rejection.sender == nil ? "localhost" : "\(target.id)"
    let open: [String] = target.host.ports.listeners.prefix(8).map { "\($0.port)" }
    let reason: String =
      if rejection.wasLoopbackOnly {
        "\(name) listens there on loopback only"
      } else if target.lives == 0 {
        "\(name) starts only when \(target.isClient ? "the servers are" : "the role of its after is") ready"
      } else if rejection.sender == nil {
        "nothing listens there, and each node has a localhost of its own"
      } else {
        "\(name) listens on \(open.isEmpty ? "no port" : Sentence.list(open))"
      }
    let times: String = rejection.count == 1 ? "once" : "\(rejection.count) times"
    return "it tried \(times) to connect to \(name):\(rejection.port), but \(reason)"
  }
}

extension [HostedNode] {
  /// The mistakes in addresses that have kept a node from reaching another, as clauses.
  ///
  /// Such a server counts as ready, so the mistake shows only in what fails later.
  var addressMistakes: [String] {
    var hidden: [String] = []
    var astray: [String] = []
    for node in self {
      for rejection in node.host.ports.rejections {
        if rejection.wasLoopbackOnly, let sender = rejection.sender {
          hidden.append(
            "\(node.id) listens on port \(rejection.port) on loopback only, so it "
              + "refused \(self[sender].id): let it listen on 0.0.0.0 or $ORRERY_ADDRESS")
        } else if node.isClient, rejection.sender == nil {
          astray += [advice(to: node, refusedAt: rejection.port)].compactMap(\.self)
        }
      }
    }
    return [hidden.first, astray.first].compactMap(\.self)
  }

  /// For a client that found nothing at a port of its own `localhost`.
  private func advice(to node: HostedNode, refusedAt port: UInt16) -> String? {
    let hasWorkspace: Bool = node.program.layout.workspace != nil
    guard contains(where: { !$0.isClient && $0.host.isListening(on: port) }) else {
      guard hasWorkspace, let usual = UsualServer.allCases.first(where: { $0.port == port })
      else { return nil }
      return
        "\(node.title) was refused at localhost:\(port), and cannot reach your machine's servers: "
        + "orrery test --with \(usual.rawValue) starts one"
    }
    let head: String =
      "\(node.id) connected to localhost:\(port), but a client is a node of its own: "
    let key: String = "publish: [\"\(port):\(port)\"]"
    return hasWorkspace
      ? head + "map that port in the file of --with, by a service's ports or a role's \(key)"
      : head + "add \(key) to its server's role, or connect to $ORRERY_SERVER"
  }

  /// The first error of a server, as a clause; a client that fails may only have met its consequence.
  var errorOfServer: String? {
    for node in self where !node.isClient {
      let excerpt: ErrorExcerpt? = ErrorExcerpt(of: node.log.lines(ofStart: false))
      guard let excerpt, excerpt.severity >= .error else { continue }
      return "\(node.id) logged \"\(excerpt.headline)\" in this run"
    }
    return nil
  }
}

extension HostedNode {
  func mistakes(under options: ServerOptions, of written: [String]? = nil) -> Mistakes {
    let words: [String] = program.expand(written ?? command, with: variables).words
    return Mistakes(of: words, in: options.plan, logging: log.lines(ofStart: false))
  }

  /// Where it listens, if that is not where `ready.port` says.
  fileprivate var otherPorts: [PortSurvey.Listener] {
    health.closedPort != nil ? host.ports.listeners : []
  }
}

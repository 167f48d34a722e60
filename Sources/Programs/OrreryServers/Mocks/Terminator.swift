import Determinism
import OrreryTCP
import ProtocolKit
import Supervisor

/// The process that accepts connections at a mock's public address, ends their TLS, and relays them over loopback.
///
/// It runs beside the mock like a command, so no fault takes it for the user's program, and it ends with that.
final class Terminator {
  private unowned let node: HostedNode
  private let service: OutsideService
  /// Its number among the commands of one life of the mock.
  private var running: (command: Int, life: UInt64)?
  private var lastLine: String = ""

  /// Nil for a node that needs none.
  init?(of node: HostedNode) {
    guard let service = node.program.service, !service.forwarded.isEmpty else { return nil }
    (self.node, self.service) = (node, service)
  }

  var isReady: Bool { running?.life == node.lives && lastLine == "listening" }

  /// Starts it once the mock listens, and takes its output out of the log lines; returns when to look again.
  func follow(_ step: ProgramStep, lines: inout [String], at now: Int64, in cluster: Cluster)
    -> Int64?
  {
    guard let running, running.life == node.lives else {
      guard node.hasProgram, step.failure == nil, node.host.isListening(on: service.port) else {
        return nil
      }
      start(in: cluster)
      return now
    }
    for (number, event) in step.commandEvents where number == running.command {
      switch event {
      case .wrote(let line):
        if let place = lines.firstIndex(of: line) { lines.remove(at: place) }
        lastLine = line
      case .ended(let end):
        if step.failure == nil { giveUp(because: "\(end) [\(lastLine)]", in: cluster) }
      }
    }
    return nil
  }

  private func start(in cluster: Cluster) {
    guard let authority = MockAuthority.of(cluster.options.plan) else { return }
    let place: Int = node.id.denseIndex
    var arguments: [String] = [
      Self.source, NodePaths.certificates + "/mock.pem", "\(service.port)",
    ]
    arguments += [Endpoint.publicAddress(ofNode: place), Endpoint.address(ofNode: place)].map {
      Endpoint.text(of: $0)
    }
    arguments += service.forwarded.map { "\($0.hasTLS ? "https" : "http"):\($0.port)" }
    let command: ServerCommand = authority.python(
      running: arguments, inImage: node.program.image != nil)
    lastLine = ""
    do throws(ProgramFailure) {
      running = (try node.host.execute(command), node.lives)
    } catch {
      giveUp(because: "\(error)", in: cluster)
    }
  }

  private func giveUp(because predicate: String, in cluster: Cluster) {
    Self.giveUp("the TLS terminator that Orrery runs on \(node.id) \(predicate)", in: cluster)
  }

  static func requireCertificates(in cluster: Cluster) {
    if let complaint = MockAuthority.of(cluster.options.plan)?.complaint {
      giveUp(complaint, in: cluster)
    }
  }

  private static func giveUp(_ reason: String, in cluster: Cluster) {
    var violation: InvariantViolation = ServerRule.starts.broken(
      "Orrery could not provide TLS for a mock", detail: "\(reason)")
    violation.isBeyondSimulation = true
    cluster.verdicts.record(violation)
  }
}

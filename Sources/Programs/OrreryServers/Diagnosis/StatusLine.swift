import Determinism
import ProtocolKit
import Simulation
import Text

/// Tells somebody who waits for a run how far it has come, in one short line.
struct StatusLine {
  /// More nodes than this are counted instead of named.
  private static let mostNamed: Int = 3
  /// How much of a server's last line is quoted.
  private static let longestQuote: Int = 80

  let cluster: Cluster
  let now: Int64

  var text: String {
    let time: String = Self.seconds(cluster.localTime(now).nanoseconds)
    let length: String = " of \(Self.seconds(cluster.options.end.nanoseconds))"
    // A test may go on after the quiet phase.
    let hasLength: Bool =
      !cluster.options.control.isOpenEnded && !cluster.options.control.chaosEndsWithTest
      && cluster.localTime(now).nanoseconds <= cluster.options.end.nanoseconds
    let phase: String =
      cluster.isBooting
      ? "boot \(time) of at most \(DurationText.format(cluster.options.patience + cluster.options.settling))"
      : "virtual time \(time)\(hasLength ? length : "")"
    let states: [(node: HostedNode, words: String)] = cluster.nodes.compactMap { node in
      state(of: node).map { (node, $0) }
    }
    let kinds: [String] = states.reduce(into: []) {
      if !$0.contains($1.words) { $0.append($1.words) }
    }
    let groups: [String] = kinds.map { kind in
      cluster.nodes.count == 1 && cluster.nodes[0].isClient
        ? kind : "\(names(of: states.filter { $0.words == kind }.map(\.node))) \(kind)"
    }
    return "\(phase): \(groups.joined(separator: "; "))"
  }

  func text(ofSetupOf node: HostedNode) -> String { "setup of \(node.id), at \(Self.seconds(now))" }

  /// Names the nodes with their roles, as in "n1 n2 (db) n3 (app)"; the nodes of one role are adjacent.
  private func names(of nodes: [HostedNode]) -> String {
    guard nodes.count <= Self.mostNamed else { return "\(nodes.count) nodes" }
    return nodes.enumerated().map { place, node in
      let isLastOfRole: Bool = nodes.dropFirst(place + 1).first?.role != node.role
      let role: String = cluster.options.cluster.roles[node.role].name
      return isLastOfRole ? "\(node.id) (\(role))" : "\(node.id)"
    }.joined(separator: " ")
  }

  /// Nil for a client whose turn has not come.
  private func state(of node: HostedNode) -> String? {
    if node.isSpare { return "spare" }
    if node.failsAtEachStart {
      return "exiting at each start"
        + (node.lastWords.map { " (\($0.clipped(to: Self.longestQuote)))" } ?? "")
    }
    switch node.state {
    case .ready: return "ready"
    case .finished: return "finished"
    case .stopped where !cluster.isBooting: return "down"
    case .stopped:
      return node.isClient
        ? nil : (node.program.after + node.program.afterStart).last.map { "waiting for \($0)" }
    case .due: return "starting"
    case .starting:
      if let client = node.client { return client.status }
      if let sign = node.health.pendingSign { return "yet to \(sign)" }
      if let port = node.health.closedPort { return "yet to listen on \(port)" }
      return node.health.pendingLine.map { "yet to log \"\($0)\"" } ?? "starting"
    }
  }

  private static func seconds(_ time: Int64) -> String {
    "\(time / 1_000_000_000).\(time / 100_000_000 % 10)s"
  }
}

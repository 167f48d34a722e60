import Determinism
import OrreryBase
import OrreryTCP
import ProtocolKit
import Scenarios
import Simulation

/// Records to which servers the test programs of a run have connected.
///
/// It sees only the traffic of the tests' own nodes. Health checks and readiness probes run on a server's node, so
/// they do not count.
struct ServerUse {
  private let cluster: Cluster
  /// For each server, whether it has accepted a connection from a test, or a test has sent it anything else.
  private var isUsed: [Bool]

  init(in cluster: Cluster) {
    self.cluster = cluster
    isUsed = Array(repeating: false, count: cluster.options.cluster.serverCount)
  }

  /// Takes in the segments that a test's node has sent or received.
  mutating func observe(_ segments: [Segment]) {
    for segment in segments {
      let isConnectionless: Bool = [.datagram, .raw, .fileCall].contains(segment.kind)
      let server: Int? =
        segment.kind == .synAck
        ? segment.source.node : isConnectionless ? segment.destination.node : nil
      if let server, isUsed.indices.contains(server) { isUsed[server] = true }
    }
  }

  /// Adds the roles that no test has used to the run's caveats, if the scenario expects connections.
  func report(to caveats: inout Caveats) {
    guard cluster.options.expectsConnections, cluster.started != nil else { return }
    // A job that has done its work, such as a migration, takes no connections, nor does a worker.
    let servers: [HostedNode] = cluster.servers.filter {
      !$0.isDoneJob && ($0.program.serverWorkspace == nil || !$0.program.published.isEmpty)
    }
    var used: [Int] = cluster.servers.filter { isUsed[$0.id.denseIndex] }.map(\.role)
    // Tests use the servers behind a service or a gateway through that; roles come after those that they need.
    for node in cluster.servers.reversed() where used.contains(node.role) {
      let needed: [String] = node.program.after + node.program.afterStart
      used += needed.flatMap(cluster.options.cluster.nodes(of:)).map { cluster[$0].role }
    }
    let unused: [String] = servers.filter { !used.contains($0.role) }.map {
      cluster.options.cluster.roles[$0.role].name
    }.withoutRepeats
    guard !unused.isEmpty else { return }
    let scenario: Scenario = cluster.options.control.scenario
    let hasFaults: Bool = !scenario.profile.entries.isEmpty || !scenario.script.entries.isEmpty
    var troubles: ClientTroubles = caveats.clients ?? ClientTroubles()
    troubles.unconnectedRoles = unused
    troubles.bypassedFaults = hasFaults && used.isEmpty ? true : nil
    caveats.clients = troubles
  }
}

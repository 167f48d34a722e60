import Determinism
import OrreryDrivers
import ProtocolKit
import Simulation
import Supervisor

/// Fits the preset `production` to the programs: it says how well each kind of fault suits each node at present.
struct Targets {
  /// The weight of a node that gets a kind at its full rate; the value leaves room for half and a quarter of that rate.
  static let full: UInt64 = 4

  let cluster: Cluster
  let activity: ActivityMonitor
  let scope: PlacerScope

  /// Whether a node is a mock, or belongs to a role that is only called, such as a database.
  func isDependency(_ node: HostedNode) -> Bool {
    node.program.isMock || activity.graph.isDependency(node.role, in: cluster)
  }

  /// Whether the scenario lets a kind hit a node, and the node still takes part in the run.
  func allows(_ kind: FaultKind, at node: HostedNode) -> Bool {
    scope.entry(of: kind)?.victims.contains(node.id) == true && !node.isGone && !node.isDoneJob
      && node.state != .finished && !node.isSpare && !isBuiltInDriver(node)
      && (!node.program.isMock || Self.suitsMocks(kind.layer))
  }

  /// A mock stands for an outside service, of which programs see only what the network brings them.
  private static func suitsMocks(_ layer: FaultLayer) -> Bool {
    layer == .links || layer == .traffic || layer.picksConnections
  }

  /// How well a kind suits a node now, from zero if it cannot apply up to `full`.
  func weight(of kind: FaultKind, at node: HostedNode) -> UInt64 {
    guard allows(kind, at: node), node.hasProgram || node.faults.isStopping else { return 0 }
    let graph: CallGraph = activity.graph
    // The bugs are sought in applications, and a database is slow to start.
    let usual: UInt64 = isDependency(node) && !isOnlyReplicas ? Self.full / 2 : Self.full
    switch kind {
    case .deployment: return node.canOverlap && !isDependency(node) ? Self.full : 0
    case .gracefulStop: return node.faults.isStopping ? 0 : usual
    case .fullDisk: return activity.writers.contains(node.id) && !hasStrayData(node) ? usual : 0
    case .powerLoss: return hasStrayData(node) ? 0 : usual
    case .stalledDisk: return activity.syncers.contains(node.id) ? Self.full : 0
    case .datagramLoss: return graph.datagramUsers.contains(node.id) ? Self.full : 0
    case _ where kind.layer == .http:
      return httpCallers(of: node).isEmpty && !node.program.isMock ? 0 : Self.full
    case .connectionLimit,
      _ where kind.layer == .requests:
      return weight(of: graph.links.filter { $0.server == node.id })
    case _ where kind.layer == .connections:
      // A connection may have been idle since the boot.
      return max(1, weight(of: graph.links.filter { [$0.caller, $0.server].contains(node.id) }))
    case .dnsFailure: return graph.calls(node.id) ? Self.full : 0
    // A test is the judge, and needs its clock and its files.
    case .clockStep: return isTest(node) ? 0 : usual
    case .descriptorExhaustion: return isTest(node) ? 0 : usual
    case _ where kind.has(.pauses): return node.isClient ? Self.full / 2 : Self.full
    default: return kind.has(.endsProcesses) ? usual : Self.full
    }
  }

  /// Whether a child process of an application, such as a worker of a pool, has just been given something to do.
  func hasChildAtWork(_ node: HostedNode) -> Bool {
    node.state == .ready && !isDependency(node) && node.host.processes.contains(where: \.isAtWork)
  }

  /// Whether a node is one of several workers, such as the consumers of a group, which fetch their work themselves.
  ///
  /// If one of them falls silent for long enough, its lease or session ends and another takes over its work.
  func isReplicatedWorker(_ node: HostedNode) -> Bool {
    !node.isClient && !node.program.isMock && activity.graph.calls(node.id)
      && !activity.graph.isCalled(node.id) && cluster.servers.count { $0.role == node.role } > 1
  }

  /// Whether the servers are one replicated role, which is then under test as much as its clients.
  private var isOnlyReplicas: Bool {
    cluster.servers.count > 1 && cluster.servers.allSatisfy { $0.role == cluster.servers[0].role }
  }

  /// The nodes whose HTTP requests to a node may get faults.
  ///
  /// A test program is left out, since it would take an injected error for its server's own. For a mock, any other
  /// program counts, since its callers may speak TLS or may not have called yet.
  func httpCallers(of node: HostedNode) -> [NodeID] {
    cluster.nodes.filter { caller in
      !isTest(caller) && !isBuiltInDriver(caller)
        && (node.program.isMock
          ? !caller.program.isMock
          : activity.graph.httpLinks.contains { $0.caller == caller.id && $0.server == node.id })
    }.map { $0.id }
  }

  /// The weight for a fault of some links: low if only the built-in driver uses them, since that never retries and is
  /// not under test.
  private func weight(of links: [CallGraph.Link]) -> UInt64 {
    links.map { isBuiltInDriver(cluster[$0.caller]) ? 1 : Self.full }.max() ?? 0
  }

  /// Whether an application keeps data outside its simulated disk, so that a disk fault would leave the run undecided.
  ///
  /// A dependency is not exempted, since the undecided run tells the user that its data directory is misplaced.
  private func hasStrayData(_ node: HostedNode) -> Bool {
    node.habits.localState.hasStrayData && !isDependency(node)
  }

  private func isTest(_ node: HostedNode) -> Bool {
    node.isClient && cluster.options.clients.maySteer
  }

  private func isBuiltInDriver(_ node: HostedNode) -> Bool {
    guard node.isClient, case .drivers(let workload) = cluster.options.clients else { return false }
    return workload.http != nil
  }
}

extension Fault {
  /// Whether some program is down or blocked while it lasts, so that little happens which another fault could hit.
  var holdsUpWork: Bool { isDowntime || kind.has(.blocksWork) }
}

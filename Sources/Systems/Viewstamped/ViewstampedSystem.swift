import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text
import Workloads

/// A replica, or a client of the key-value store.
typealias ViewCluster = Roles<ViewReplica, KeyValueClient<ViewMessage>>

extension System {
  /// Viewstamped Replication with a key-value store behind its log.
  public static let viewstamped: System = System(
    "viewstamped", of: ViewCluster.self,
    summary: "Viewstamped Replication Revisited: view change, state transfer and recovery.",
    workloads: [KeyValueWorkload.name], defects: ViewstampedDefects.slugs,
    judges: [KeyValueWorkload.linearizable],
    marks: ViewConfiguration.marks + KeyValueWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    let workload = try KeyValueWorkload(scenario.clients)
    var group = ViewConfiguration(members: scenario.serverMembers)
    try scenario.system.read(ViewConfiguration.options, into: &group)
    group.defects = ViewstampedDefects(named: defects)
    return Setup(
      machine: .init(
        group.members.nodes, play: group,
        others: KeyValueClient.Configuration(
          workload: workload, servers: group.members, clients: scenario.clientMembers)),
      judges: [KeyValueWorkload.judge])
  }
}

import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

extension RaftMachine {
  /// What a scenario makes of Raft.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<RaftMachine> {
    let workload = try KeyValueWorkload(scenario.clients)
    let cluster = scenario.cluster
    var raft = RaftConfiguration(members: cluster.members(of: ClusterShape.serverRole))
    try scenario.system.read(RaftConfiguration.options, into: &raft)
    raft.defects = RaftDefects(named: defects)
    return Setup(
      machine: RaftMachine.Configuration(
        raft.members.nodes, play: raft,
        others: KeyValueClient.Configuration(
          workload: workload, servers: raft.members,
          clients: cluster.members(of: ClusterShape.clientRole))),
      judges: [KeyValueWorkload.judge])
  }
}

import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text
import Workloads

/// A server of a key-value store behind Raft's log, or a client of it.
typealias RaftMachine = Roles<Raft<KeyValueStore>, KeyValueClient<RaftMessage<KeyValueStore>>>

extension System {
  /// Raft with a key-value store behind its log.
  public static let raft = System(
    "raft", of: RaftMachine.self,
    summary: "Replicated state machine with a leader, after Ongaro's dissertation.",
    workloads: [KeyValueWorkload.name], defects: RaftDefects.slugs,
    judges: [KeyValueWorkload.linearizable],
    marks: RaftConfiguration.marks + RaftConfiguration.snapshotMarks + KeyValueWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    let workload = try KeyValueWorkload(scenario.clients)
    var raft = RaftConfiguration(members: scenario.serverMembers)
    try scenario.system.read(RaftConfiguration.options, into: &raft)
    raft.defects = RaftDefects(named: defects)
    return Setup(
      machine: .init(
        raft.members.nodes, play: raft,
        others: KeyValueClient.Configuration(
          workload: workload, servers: raft.members, clients: scenario.clientMembers)),
      judges: [KeyValueWorkload.judge])
  }
}

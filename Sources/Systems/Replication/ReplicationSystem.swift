import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text
import Workloads

extension System {
  /// A database with one leader and its followers.
  public static let replication = System(
    "replication", of: ReplicationMachine.self,
    summary: "Database with one leader and followers: copies, failover, and reads from anywhere.",
    roles: [
      Role(ClusterShape.serverRole, size: 1...16, groups: 1...4),
      Role(ReplicaConfiguration.coordinatorRole, size: 0...7),
      Role(ReplicaConfiguration.monitorRole, size: 0...1),
    ],
    workloads: [DatabaseWorkload.name, SignupWorkload.name],
    defects: ReplicationDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration) + [SignupWorkload.privateData],
    marks: ReplicaConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    let name = try scenario.workload(among: [DatabaseWorkload.name, SignupWorkload.name])
    let signups = name == SignupWorkload.name ? try SignupWorkload(scenario.clients) : nil
    try scenario.refuse(signups?.complaint(about: scenario.cluster.shards))
    let workload =
      signups == nil
      ? try DatabaseWorkload(scenario, comparesAndSets: true, writeLevels: true)
      : DatabaseWorkload()
    var replica = try ReplicaConfiguration(scenario, serving: workload)
    replica.defects = ReplicationDefects(named: defects)
    return Setup(
      machine: .init(replica, workload: workload, signups: signups, in: scenario.cluster),
      judges: signups == nil
        ? workload.judges(promising: replica.promises(to: workload), in: scenario.world)
        : [SignupWorkload.judge])
  }
}

import ProtocolKit
import Simulation
public import SystemKit
import Text
import Workloads

/// Servers of one shard or several, the coordination service or a monitor, then clients of either kind.
typealias ReplicationMachine = Roles<
  Groups<Replica>,
  Roles<
    DirectoryServer,
    Roles<Monitor, Roles<DatabaseClient<ReplicationMessage>, SignupClient>>
  >
>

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
    try ReplicationMachine.setup(scenario, defects: defects)
  }
}

import ProtocolKit
import Simulation
import Workloads

/// Servers of one shard or several, the coordination service or a monitor, then clients of either kind.
typealias ReplicationMachine = Roles5<
  Groups<Replica>, DirectoryServer, Monitor, DatabaseClient<ReplicationMessage>, SignupClient
>

extension ReplicationMachine.Configuration {
  /// Tells every node what it plays; clients sign up if there is such a workload.
  init(
    _ replica: ReplicaConfiguration, workload: DatabaseWorkload, signups: SignupWorkload?,
    in cluster: ClusterShape
  ) {
    let (shards, clients) = (cluster.shards, Membership(cluster.clients))
    self.init(
      shards.flatMap(\.nodes), play: replica.groups(shards),
      and: cluster.nodes(of: ReplicaConfiguration.coordinatorRole), play: replica.coordination,
      and: cluster.nodes(of: ReplicaConfiguration.monitorRole), play: replica.monitoring(shards),
      and: signups == nil ? clients.nodes : [],
      play: .init(workload: workload, shards: shards, clients: clients),
      others: .init(workload: signups ?? SignupWorkload(), shards: shards, clients: clients))
  }
}

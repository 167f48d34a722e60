import ProtocolKit
import Workloads

/// An oracle, shards, coordinators and clients.
typealias PercolatorCluster = Roles4<
  TimestampOracle, Shard, Coordinator, DatabaseClient<PercolatorMessage>
>

/// The cluster with the rules that span its roles.
typealias PercolatorMachine = Ruled<PercolatorCluster, PercolatorRules>

extension PercolatorCluster.Configuration {
  /// Tells every node what it plays.
  init(
    _ configuration: PercolatorConfiguration,
    clients: DatabaseClient<PercolatorMessage>.Configuration, coordinators: [NodeID]
  ) {
    self.init(
      [configuration.oracle], play: configuration,
      and: configuration.shards.nodes, play: configuration,
      and: coordinators, play: configuration,
      others: clients)
  }
}

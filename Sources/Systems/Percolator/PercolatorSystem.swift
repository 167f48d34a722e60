import ProtocolKit
public import SystemKit
import Text
import Workloads

/// An oracle, shards, coordinators and clients.
typealias PercolatorCluster = Roles<
  TimestampOracle, Roles<Shard, Roles<Coordinator, DatabaseClient<PercolatorMessage>>>
>

/// The cluster with the rules that span its roles.
typealias PercolatorMachine = Ruled<PercolatorCluster, PercolatorRules>

extension System {
  /// Keys on several shards, with transactions that their coordinators drive.
  public static let percolator = System(
    "percolator", of: PercolatorMachine.self,
    summary: "Keys on several shards, with transactions that see a snapshot, after Percolator.",
    roles: [
      Role(PercolatorConfiguration.oracleRole, size: 1...1),
      Role(PercolatorConfiguration.shardRole, size: 1...16),
      Role(PercolatorConfiguration.coordinatorRole, size: 1...16),
    ],
    workloads: [DatabaseWorkload.name], defects: PercolatorDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration) + [PercolatorConfiguration.noWriteSkew],
    marks: PercolatorConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try PercolatorMachine.setup(scenario, defects: defects)
  }
}

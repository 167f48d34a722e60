import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text
import Workloads

extension System {
  /// Keys on several shards, with transactions that their coordinators drive.
  public static let percolator = System(
    "percolator", of: PercolatorMachine.self,
    summary: "Keys on several shards, with transactions that see a snapshot, after Percolator.",
    roles: [
      Role(PercolatorConfiguration.oracleRole, size: 1...1),
      Role(PercolatorConfiguration.shardRole, size: 1...16).holdingData,
      Role(PercolatorConfiguration.coordinatorRole, size: 1...16),
    ],
    workloads: [DatabaseWorkload.name], defects: PercolatorDefects.slugs,
    judges: Guarantee.allCases.map(\.declaration) + [PercolatorConfiguration.noWriteSkew],
    marks: PercolatorConfiguration.marks + DatabaseWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    let workload = try DatabaseWorkload(scenario, data: [.accounts, .counter, .register])
    let cluster = scenario.cluster
    let coordinators = cluster.members(of: PercolatorConfiguration.coordinatorRole)
    var configuration = PercolatorConfiguration(
      oracle: cluster.nodes(of: PercolatorConfiguration.oracleRole)[0],
      shards: cluster.members(of: PercolatorConfiguration.shardRole))
    configuration.data = workload.data
    configuration.keys = workload.keys
    configuration.balance = workload.balance
    try scenario.system.read(PercolatorConfiguration.options, into: &configuration)
    configuration.defects = PercolatorDefects(named: defects)
    let clients = DatabaseClient<PercolatorMessage>.Configuration(
      workload: workload, servers: coordinators, clients: scenario.clientMembers)
    // Accounts that help each other may be overdrawn one by one.
    let promised = Guarantee.allCases.filter {
      $0 != .constantTotal || configuration.overdraft == .none
    }
    return Setup(
      machine: .init(configuration, clients: clients, coordinators: coordinators.nodes),
      judges: workload.judges(promising: promised, in: scenario.world) { _ in configuration.waiver }
        + configuration.judges)
  }
}

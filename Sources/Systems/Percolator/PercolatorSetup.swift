import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

extension PercolatorMachine {
  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<PercolatorMachine> {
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
      workload: workload, servers: coordinators,
      clients: cluster.members(of: ClusterShape.clientRole))
    // Accounts that help each other may be overdrawn one by one.
    let promised = Guarantee.allCases.filter {
      $0 != .constantTotal || configuration.overdraft == .none
    }
    return Setup(
      machine: Configuration(
        [configuration.oracle], play: configuration,
        others: .init(
          configuration.shards.nodes, play: configuration,
          others: .init(coordinators.nodes, play: configuration, others: clients))),
      judges: workload.judges(promising: promised, in: scenario.world)
        + configuration.judges)
  }
}

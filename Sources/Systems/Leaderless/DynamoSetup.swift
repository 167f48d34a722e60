import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

extension DynamoMachine {
  /// What a scenario makes of the database.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<DynamoMachine> {
    let workload = try DatabaseWorkload(
      scenario, data: [.register, .set], comparesAndSets: true, readLevels: true,
      writeLevels: true)
    let cluster = scenario.cluster
    var options = DynamoConfiguration(
      servers: cluster.members(of: ClusterShape.serverRole), domains: scenario.profile.domains)
    try scenario.system.read(DynamoConfiguration.options, into: &options)
    options.isSerial = workload.compareAndSets > 0
    if let complaint = options.complaint(about: workload) {
      throw scenario.clients.failure(
        "\(complaint.option) \(complaint.text)", hint: complaint.hint)
    }
    options.rules.defects = DynamoDefects(named: defects)
    return Setup(
      machine: DynamoMachine.Configuration(
        options.servers.nodes, play: DynamoServer.Configuration(options),
        others: DatabaseClient.Configuration(
          workload: workload, servers: options.servers,
          clients: cluster.members(of: ClusterShape.clientRole))),
      judges: workload.judges(promising: options.promises(workload), in: scenario.world))
  }
}

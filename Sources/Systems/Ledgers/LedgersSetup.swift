import Determinism
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

extension LedgerMachine {
  static let bookieRole = "bookie"
  static let metadataRole = "metadata"

  private static let options: [ConfigurationOption<LedgerConfiguration>] = [
    .integer("write_quorum", \.writeQuorum, in: 1...7),
    .integer("ack_quorum", \.ackQuorum, in: 1...7),
  ]

  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<LedgerMachine> {
    var workload = try LedgerWorkload(scenario.clients)
    workload.changesEnd =
      LocalTime(nanoseconds: 0) + scenario.world.chaos + scenario.world.quiet / 2
    let cluster = scenario.cluster
    var ledgers = LedgerConfiguration(
      bookies: cluster.members(of: bookieRole), metadata: cluster.nodes(of: metadataRole)[0])
    ledgers.defects = LedgerDefects(named: defects)
    try scenario.system.read(options, into: &ledgers)
    let clients = cluster.members(of: ClusterShape.clientRole)
    let client = LedgerClient.Configuration(workload: workload, ledgers: ledgers, clients: clients)
    return Setup(
      machine: Configuration(
        ledgers.bookies.nodes, play: ledgers,
        others: .init(
          [ledgers.metadata], play: ledgers,
          others: .init(
            Array(clients.nodes.dropLast(workload.consumers)), play: client, others: client))),
      judges: [LedgerWorkload.judge], waitingFunctions: ["poll"])
  }
}

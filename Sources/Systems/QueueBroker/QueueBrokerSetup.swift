import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

extension QueueMachine {
  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<QueueMachine> {
    var brokers = try BrokerConfiguration(scenario)
    let workload = try QueueWorkload(scenario, besides: brokers)
    brokers.defects = QueueDefects(named: defects)
    let clients = scenario.cluster.members(of: ClusterShape.clientRole)
    return Setup(
      machine: Configuration(brokers, workload: workload, clients: clients),
      judges: QueueJudges.judges(of: workload, on: brokers),
      waitingFunctions: ["dequeue", "acquire"])
  }
}

extension QueueCluster.Configuration {
  /// Tells every node what it plays.
  init(_ brokers: BrokerConfiguration, workload: QueueWorkload, clients: Membership) {
    let users = QueueClients(workload: workload, brokers: brokers.groups, clients: clients)
    let nodes = brokers.groups.flatMap(\.nodes)
    let votes = brokers.replication == .quorum
    let consumers = workload.purpose == .work ? users.consumers : []
    self.init(
      votes ? nodes : [], play: brokers,
      others: .init(
        votes ? [] : nodes, play: brokers,
        others: .init(
          users.publishers, play: users, others: .init(consumers, play: users, others: users))))
  }

  /// What clients are told.
  var clients: QueueClients { rest.rest.first }
}

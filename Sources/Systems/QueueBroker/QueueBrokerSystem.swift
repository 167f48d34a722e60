import Consensus
import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
public import SystemKit
import Text

/// The clients of a queue.
typealias QueueUsers = Roles<Publisher, Roles<Consumer, LockUser>>

/// Brokers that vote or mirror, and all who use them.
typealias QueueCluster = Roles<Broker<Raft<Queue>>, Roles<Broker<Mirror>, QueueUsers>>

/// The cluster with the rules that span its roles.
typealias QueueMachine = Ruled<QueueCluster, QueueRules>

extension System {
  /// A queue whose messages are acknowledged, with copies.
  public static let queueBroker = System(
    "queue-broker", of: QueueMachine.self,
    summary:
      "Replicated message queue with acknowledgements, redelivery and dead letters, after AMQP.",
    roles: [Role(BrokerConfiguration.brokerRole, 1...9, groups: 1...2)],
    workloads: [QueueWorkload.name], defects: QueueDefects.slugs, judges: QueueJudges.all,
    marks: BrokerConfiguration.marks + QueueWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try QueueMachine.setup(scenario, defects: defects)
  }
}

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

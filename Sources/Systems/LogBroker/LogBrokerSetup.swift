import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text

extension LogMachine {
  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<LogMachine> {
    let workload = try LogWorkload(scenario)
    var brokers = try BrokerConfiguration(scenario)
    brokers.hasTransactions = workload.transactions == .on || !brokers.results.isEmpty
    brokers.hasViews = workload.reading == .views
    brokers.defects = LogBrokerDefects(named: defects)
    brokers.consumers.plant(ConsumerDefects(named: defects))
    brokers.consumers.stallsEnd = LocalTime(nanoseconds: 0) + scenario.world.chaos
    let group = try scenario.consumers(besides: workload)
    let machine = Configuration(
      brokers, workload: workload, clients: scenario.cluster.members(of: ClusterShape.clientRole),
      consumers: group.nodes, sink: group.sink)
    return Setup(
      machine: machine,
      judges: LogJudges.judges(
        isPromised: machine.consumers.isLogIntact && workload.seesNothingAborted)
        + machine.consumers.judges,
      waitingFunctions: ["poll"])
  }
}

extension LogCluster.Configuration {
  /// Tells every node what it plays; the last clients only read.
  init(
    _ brokers: BrokerConfiguration, workload: LogWorkload, clients: Membership,
    consumers: [NodeID] = [], sink: NodeID? = nil
  ) {
    let group = ConsumerConfiguration(
      brokers, workload: workload, clients: clients, consumers: consumers, sink: sink)
    let sinks = sink.map { [$0] } ?? []
    let users = LogUsers.Configuration(
      consumers, play: group,
      others: .init(
        group.results.isEmpty ? sinks : [], play: group,
        others: .init(
          sinks, play: group,
          others: .init(brokers, workload: workload, clients: clients, among: group.observers))))
    self.init(
      brokers.brokers.nodes, play: brokers,
      others: .init(brokers.controllers.nodes, play: brokers, others: users))
  }

  /// What consumers and their sink are told.
  var consumers: ConsumerConfiguration { rest.rest.first }
}

extension LogClients.Configuration {
  /// Tells clients whether they write, and how; the last ones only read.
  init(
    _ brokers: BrokerConfiguration, workload: LogWorkload, clients: Membership,
    among observers: Membership
  ) {
    let client = ProducerClient.Configuration(
      workload: workload, brokers: brokers.brokers, partitions: brokers.events, clients: observers,
      deletionRetention: brokers.cleaning.deletionRetention, reads: brokers.reads)
    let producers = Array(clients.nodes.dropLast(workload.consumers))
    let readers = Array(clients.nodes.suffix(workload.consumers))
    self.init(
      workload.transactions == .off ? producers : [], play: client,
      others: .init(
        producers, play: client,
        others: .init(
          workload.reading == .records ? readers : [], play: client, others: client)))
  }
}

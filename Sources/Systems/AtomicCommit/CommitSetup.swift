import Determinism
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Text
import Workloads

extension CommitMachine {
  /// What a scenario makes of the system.
  static func setup(
    _ scenario: Scenario, defects: [String]
  ) throws(ScenarioError) -> Setup<CommitMachine> {
    let cluster = scenario.cluster
    let queue = cluster.nodes(of: CommitConfiguration.queueRole).first
    // No account pays for what is added to a counter, so there is no order.
    let workload = try DatabaseWorkload(
      scenario, data: queue == nil ? [.accounts, .counter] : [.accounts])
    var configuration = CommitConfiguration(
      coordinators: cluster.members(of: CommitConfiguration.coordinatorRole),
      participants: cluster.groups(of: CommitConfiguration.participantRole))
    configuration.queue = queue
    // A queue beside groups is one as well, of one node.
    if let queue, !configuration.groups.isEmpty { configuration.groups.append(Membership([queue])) }
    configuration.consumers = cluster.nodes(of: CommitConfiguration.consumerRole)
    configuration.accounts = workload.keys
    configuration.roundTrip = scenario.world.links.delay.shortest * 2
    configuration.balance = workload.data == .accounts ? workload.balance : 0
    try scenario.system.read(CommitConfiguration.options, into: &configuration)
    configuration.defects = CommitDefects(named: defects)
    return Setup(
      machine: Configuration(
        configuration, workload: workload, clients: cluster.members(of: ClusterShape.clientRole)),
      judges: workload.judges(promising: Guarantee.allCases, in: scenario.world))
  }
}

extension CommitCluster.Configuration {
  /// Tells every node what it plays.
  init(_ configuration: CommitConfiguration, workload: DatabaseWorkload, clients: Membership) {
    let coordinators = configuration.coordinators.nodes
    let isShared = configuration.variant == .consensus
    let participants = configuration.participants.nodes + (configuration.queue.map { [$0] } ?? [])
    let groups = configuration.groups
    self.init(
      isShared ? [] : coordinators, play: configuration,
      others: .init(
        isShared ? coordinators : [], play: configuration,
        others: .init(
          groups.isEmpty ? participants : [], play: configuration,
          others: .init(
            groups.flatMap(\.nodes), play: configuration,
            others: .init(
              configuration.consumers, play: configuration,
              others: .init(workload: workload, servers: configuration.asked, clients: clients))))))
  }
}

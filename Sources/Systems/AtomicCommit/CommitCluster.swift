import ProtocolKit
import Workloads

/// Coordinators, those who share a journal, participants, those who do so, consumers and clients.
typealias CommitCluster = Roles6<
  Coordinator, Shared<Coordinator>, Participant, Shared<Participant>, Consumer,
  DatabaseClient<CommitMessage>
>

/// The cluster with the rules that span its roles.
typealias CommitMachine = Ruled<CommitCluster, CommitInvariants>

extension CommitCluster.Configuration {
  /// Tells every node what it plays.
  init(_ configuration: CommitConfiguration, workload: DatabaseWorkload, clients: Membership) {
    let coordinators = configuration.coordinators.nodes
    let isShared = configuration.variant == .consensus
    let participants = configuration.participants.nodes + (configuration.queue.map { [$0] } ?? [])
    let groups = configuration.groups
    self.init(
      isShared ? [] : coordinators, play: configuration,
      and: isShared ? coordinators : [], play: configuration,
      and: groups.isEmpty ? participants : [], play: configuration,
      and: groups.flatMap(\.nodes), play: configuration,
      and: configuration.consumers, play: configuration,
      others: .init(workload: workload, servers: configuration.asked, clients: clients))
  }
}

import Consensus
import ProtocolKit

/// Brokers that vote or mirror, and all who use them.
typealias QueueCluster = Roles5<Broker<Raft<Queue>>, Broker<Mirror>, Publisher, Consumer, LockUser>

/// The cluster with the rules that span its roles.
typealias QueueMachine = Ruled<QueueCluster, QueueRules>

extension QueueCluster.Configuration {
  /// Tells every node what it plays.
  init(_ brokers: BrokerConfiguration, workload: QueueWorkload, clients: Membership) {
    let users = QueueClients(
      workload: workload, brokers: brokers.groups, clients: clients, defects: brokers.defects)
    let nodes = brokers.groups.flatMap(\.nodes)
    let votes = brokers.replication == .quorum
    let consumers = workload.purpose == .work ? users.consumers : []
    self.init(
      votes ? nodes : [], play: brokers,
      and: votes ? [] : nodes, play: brokers,
      and: users.publishers, play: users,
      and: consumers, play: users, others: users)
  }

  /// What clients are told.
  var clients: QueueClients { rest.rest.first }
}

import ProtocolKit

/// What stands on brokers: a group of consumers with what they write to, and clients that write or read.
typealias LogUsers = Roles4<Consumer, Sink, ResultReader, LogClients>

/// Clients that write, and those that read every partition.
typealias LogClients = Roles4<ProducerClient, TransactionClient, PlainConsumer, ViewKeeper>

/// Brokers, controllers, and all who use them.
typealias LogCluster = Roles3<Broker, Controller, LogUsers>

/// The cluster with the rules that span its roles.
typealias LogMachine = Ruled<Ruled<LogCluster, LogRules>, ConsumerRules>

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
      and: group.results.isEmpty ? sinks : [], play: group,
      and: sinks, play: group,
      others: .init(brokers, workload: workload, clients: clients, among: group.observers))
    self.init(
      brokers.brokers.nodes, play: brokers,
      and: brokers.controllers.nodes, play: brokers, others: users)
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
    var workload = workload
    workload.isOrdered = brokers.connections == .ordered
    let client = ProducerClient.Configuration(
      workload: workload, brokers: brokers.brokers,
      partitions: brokers.events.filter { !brokers.hostTransactions.contains($0.place) },
      clients: observers,
      deletionRetention: brokers.cleaning.deletionRetention, reads: brokers.reads,
      groupPlaces: observers.count - clients.count, failover: brokers.failover,
      backoff: brokers.backoff)
    let producers = Array(clients.nodes.dropLast(workload.consumers))
    let readers = Array(clients.nodes.suffix(workload.consumers))
    self.init(
      workload.transactions == .off ? producers : [], play: client,
      and: producers, play: client,
      and: workload.reading == .records ? readers : [], play: client, others: client)
  }
}

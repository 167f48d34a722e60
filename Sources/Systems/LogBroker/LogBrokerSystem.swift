import ProtocolKit
public import SystemKit
import Text

/// What stands on brokers: a group of consumers with what they write to, and clients that write or read.
typealias LogUsers = Roles<
  Consumer, Roles<Sink, Roles<ResultReader, LogClients>>
>

/// Clients that write, and those that read every partition.
typealias LogClients = Roles<
  ProducerClient, Roles<TransactionClient, Roles<PlainConsumer, ViewKeeper>>
>

/// Brokers, controllers, and all who use them.
typealias LogCluster = Roles<Broker, Roles<Controller, LogUsers>>

/// The cluster with the rules that span its roles.
typealias LogMachine = Ruled<Ruled<LogCluster, LogRules>, ConsumerRules>

extension System {
  /// A partitioned and replicated log.
  public static let logBroker = System(
    "log-broker", of: LogMachine.self,
    summary: "Partitioned, replicated log with leaders, followers and controllers, after Kafka.",
    roles: [
      Role(BrokerConfiguration.brokerRole, size: 1...16),
      Role(BrokerConfiguration.controllerRole, size: 1...7),
      Role(ConsumerOptions.consumerRole, size: 0...8),
      Role(ConsumerOptions.sinkRole, size: 0...1),
    ],
    workloads: [LogWorkload.name], defects: LogBrokerDefects.slugs + ConsumerDefects.slugs,
    judges: LogJudges.all + ConsumerConfiguration.judges,
    marks: BrokerConfiguration.marks + LogWorkload.marks + ConsumerOptions.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try LogMachine.setup(scenario, defects: defects)
  }
}

import Consensus
import ProtocolKit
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
    roles: [Role(BrokerConfiguration.brokerRole, size: 1...9, groups: 1...2)],
    workloads: [QueueWorkload.name], defects: QueueDefects.slugs, judges: QueueJudges.all,
    marks: BrokerConfiguration.marks + QueueWorkload.marks
  ) { (scenario, defects) throws(ScenarioError) in
    try QueueMachine.setup(scenario, defects: defects)
  }
}

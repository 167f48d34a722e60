package import SystemKit

/// A replicated queue with faults and all rules, which is what speed matters for.
package enum QueueBrokerBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.queueBroker.benchmark(
      "queue-broker-swarm", of: "3 brokers, 5 clients", bar: 0.021,
      system: """
        roles: { broker: 3 }
        """,
      clients: """
        workload: "queue", count: 5, operations: 2000, think: ["1ms", "30ms"]
        """)
  ]
}

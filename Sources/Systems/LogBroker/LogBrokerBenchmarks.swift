package import SystemKit

/// A replicated log with faults and all rules, which is what speed matters for.
package enum LogBrokerBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.logBroker.benchmark(
      "log-broker-swarm", of: "3 brokers, 3 controllers, 4 clients", bar: 0.02,
      system: """
        roles: { broker: 3, controller: 3 }
        """,
      clients: """
        workload: "log", count: 4, operations: 2000, think: ["1ms", "30ms"]
        """)
  ]
}

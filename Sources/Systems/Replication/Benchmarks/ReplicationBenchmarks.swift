package import SystemKit

/// A replicated database with faults and all rules, which is what speed matters for.
package enum ReplicationBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.replication.benchmark(
      "replication-swarm", of: "3 replicas, 3 coordinators, 4 clients", bar: 0.024,
      system: """
        roles: { server: 3, coordinator: 3 }, options: { lease: "150ms" }
        """,
      clients: """
        workload: "database", count: 4, operations: 2000, keys: 3, mix: { read: 2, change: 1 },
        think: ["1ms", "30ms"], timeout: "250ms"
        """)
  ]
}

package import SystemKit

/// Transactions over several shards with faults and all rules, which is what speed matters for.
package enum PercolatorBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.percolator.benchmark(
      "percolator-swarm", of: "an oracle, 3 shards, 2 coordinators, 4 clients", bar: 0.024,
      system: """
        roles: { oracle: 1, shard: 3, coordinator: 2 }
        """,
      clients: """
        workload: "database", count: 4, operations: 2000, data: "accounts", keys: 6,
        mix: { read: 1, change: 2 }, think: ["1ms", "30ms"], timeout: "250ms"
        """)
  ]
}

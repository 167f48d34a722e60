package import SystemKit

/// Viewstamped Replication with faults and all rules.
package enum ViewstampedBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.viewstamped.benchmark(
      "viewstamped-swarm", of: "3 replicas, 4 clients", bar: 0.031,
      system: "roles: { server: 3 }",
      clients: """
        workload: "key-value", count: 4, operations: 2000, keys: 3, think: ["1ms", "30ms"]
        """)
  ]
}

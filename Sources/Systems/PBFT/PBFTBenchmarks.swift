package import SystemKit

/// Four replicas with faults and all rules.
package enum PBFTBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.pbft.benchmark(
      "pbft-swarm", of: "4 replicas of which one lies, 3 clients", bar: 0.022, seeds: 10,
      system: "roles: { server: 4 }, options: { lying_replicas: 1 }",
      clients: """
        workload: "key-value", count: 3, operations: 2000, think: ["1ms", "30ms"]
        """)
  ]
}

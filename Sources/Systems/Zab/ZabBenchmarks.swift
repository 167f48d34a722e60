package import SystemKit

/// Zab with faults and all rules.
package enum ZabBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.zab.benchmark(
      "zab-swarm", of: "3 Zab servers, 4 clients", bar: 0.023, seeds: 20,
      system: "roles: { server: 3 }",
      clients: """
        workload: "key-value", count: 4, operations: 2000, keys: 3, think: ["1ms", "30ms"]
        """)
  ]
}

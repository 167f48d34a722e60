package import SystemKit

/// Multi-Paxos with faults and all rules.
package enum MultiPaxosBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.multiPaxos.benchmark(
      "multi-paxos-swarm", of: "3 Multi-Paxos servers, 4 clients", bar: 0.027,
      system: "roles: { server: 3 }, options: { snapshot_interval: 50 }",
      clients: """
        workload: "key-value", count: 4, operations: 2000, keys: 3, think: ["1ms", "30ms"],
        timeout: "250ms", retry: "same-identity"
        """)
  ]
}

package import SystemKit

/// Transfers, which use both the database and the log, with faults and the rules of all parts.
package enum EndToEndBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.endToEnd.benchmark(
      "end-to-end-swarm", of: "transfers over two shards and a log on 16 nodes, 4 clients",
      bar: 0.011, seeds: 10,
      system: """
        roles: { server: [3, 3], coordinator: 3, broker: 3, controller: 1, reader: 1, service: 2 }
        """,
      clients: """
        workload: "transfers", count: 4, think: ["10ms", "60ms"]
        """)
  ]
}

package import SystemKit

/// A windowed job with faults and all rules.
package enum StreamBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.streams.benchmark(
      "streams-swarm", of: "a log and a windowed job on 11 servers, 2 clients", bar: 0.013,
      seeds: 10,
      system: """
        roles: { broker: 3, controller: 3, reader: 1, coordinator: 1, worker: 3 },
        options: { runtime: { parallelism: 3 } }
        """,
      clients: """
        workload: "events", count: 2
        """)
  ]
}

package import SystemKit

/// Batch jobs over a log, with faults and all rules.
package enum BatchBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.batch.benchmark(
      "batch-swarm", of: "a log, a scheduler and executors on 11 servers, 1 client",
      bar: 0.016, seeds: 10,
      system: """
        roles: { broker: 3, controller: 3, reader: 1, scheduler: 1, executor: 3 }
        """,
      clients: """
        workload: "events", count: 1, think: ["40ms", "160ms"]
        """)
  ]
}

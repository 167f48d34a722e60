package import SystemKit

/// The Lambda architecture with faults and all rules.
package enum PageViewBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.pageViews.benchmark(
      "page-views-swarm", of: "a log and the three layers of Lambda on 14 servers, 1 client",
      bar: 0.011, seeds: 10,
      system: """
        roles: {
          broker: 3, controller: 3, reader: 1, coordinator: 1, worker: 1, scheduler: 1, executor: 2,
          server: 1, dashboard: 1,
        }
        """,
      clients: """
        workload: "events", count: 1, think: ["40ms", "160ms"]
        """)
  ]
}

package import SystemKit

/// The pipeline with faults and the rules of all its parts.
package enum DerivedDataBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.derivedData.benchmark(
      "derived-data-swarm", of: "a database, a log and three views on 17 servers, 4 clients",
      bar: 0.012, seeds: 10,
      system: """
        roles: {
          server: 3, coordinator: 3, broker: 3, controller: 3, reader: 1, connector: 1,
          index: 1, aggregate: 1, cache: 1,
        }
        """,
      clients: """
        workload: "rows", count: 4, think: ["1ms", "30ms"]
        """)
  ]
}

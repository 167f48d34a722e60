package import SystemKit

/// The registry and its applications with faults and all rules.
package enum SchemaEvolutionBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.schemaEvolution.benchmark(
      "schema-evolution-swarm", of: "a log, a registry and applications on 14 servers, 2 clients",
      bar: 0.013, seeds: 10,
      system: """
        roles: { broker: 3, controller: 3, reader: 1, registry: 2, producer: 2, consumer: 2, rewriter: 1 },
        options: { log: { partitions: 3 } }
        """,
      clients: """
        workload: "schema-changes", count: 2
        """)
  ]
}

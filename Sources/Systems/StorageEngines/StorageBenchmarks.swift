package import SystemKit

/// Both engines with faults and all rules.
package enum StorageBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = StorageConfiguration.Kind.allCases.map { kind in
    System.storageEngine.benchmark(
      "\(kind.rawValue)-swarm", of: "a server on the \(kind.rawValue) engine, 4 clients",
      bar: 0.016,
      system: """
        roles: { server: 1 }, options: { engine: "\(kind.rawValue)" }
        """,
      clients: """
        workload: "batches", count: 4, operations: 2000
        """)
  }
}

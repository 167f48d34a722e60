package import SystemKit

/// List-append under SSI, with faults, all invariants and the strict serializability check.
package enum TransactionBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.transactions.benchmark(
      "transactions-swarm", of: "a server under SSI, 4 list-append clients", bar: 0.017,
      system: "roles: { server: 1 }", clients: "workload: \"list-append\", count: 4")
  ]
}

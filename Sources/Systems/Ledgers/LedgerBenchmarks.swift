package import SystemKit

/// A log of ledgers with faults and all rules, which is what speed matters for.
package enum LedgerBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.ledgers.benchmark(
      "ledgers-swarm", of: "5 bookies, 5 clients", bar: 0.033,
      system: """
        roles: { bookie: 5, metadata: 1 }
        """,
      clients: """
        workload: "ledgers", count: 5, operations: 2000
        """)
  ]
}

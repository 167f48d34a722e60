package import SystemKit

/// Transactions over several participants with faults and all rules, which is what speed matters for.
package enum CommitBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.twoPhaseCommit.benchmark(
      "commit-swarm", of: "a coordinator, 3 participants, 4 clients", bar: 0.02,
      system: """
        roles: { coordinator: 1, participant: 3 }
        """,
      clients: """
        workload: "database", count: 4, operations: 2000, data: "accounts", keys: 6,
        mix: { read: 1, change: 2 }, think: ["1ms", "30ms"], timeout: "250ms"
        """)
  ]
}

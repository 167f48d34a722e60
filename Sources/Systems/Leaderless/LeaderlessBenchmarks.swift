package import SystemKit

/// The leaderless database with everything on.
package enum LeaderlessBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.dynamo.benchmark(
      "dynamo-swarm", of: "5 leaderless servers, 4 clients", bar: 0.019,
      system: """
        roles: { server: 5 },
        options: { versions: "last-write-wins", times: "quorum", read_repair: "blocking" }
        """,
      clients: """
        workload: "database", count: 4, operations: 2000, keys: 3, mix: { read: 2, change: 1 },
        writes_to: "any", reads_from: "any", token: "user", retry: "new-identity",
        think: ["1ms", "30ms"], timeout: "250ms"
        """)
  ]
}

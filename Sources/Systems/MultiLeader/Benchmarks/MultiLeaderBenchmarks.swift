package import SystemKit

/// Several leaders with everything on, which is what speed matters for.
package enum MultiLeaderBenchmarks {
  /// What speed is measured by.
  package static let all = [
    System.multiLeader.benchmark(
      "multi-leader-swarm", of: "3 leaders, 2 followers, 4 clients", bar: 0.021, seeds: 40,
      system: """
        roles: { leader: 3, follower: 2 }, options: { exchange: "60ms" }
        """,
      clients: """
        workload: "database", count: 4, data: "register", keys: 3, mix: { read: 1, change: 1 },
        think: ["1ms", "30ms"], timeout: "200ms", writes_to: "home", reads_from: "home"
        """)
  ]
}

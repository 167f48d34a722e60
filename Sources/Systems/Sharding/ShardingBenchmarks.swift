package import SystemKit

/// A sharded store with migrations, faults and all rules.
package enum ShardingBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.sharding.benchmark(
      "sharding-swarm", of: "a placement service and 3 shard groups on 12 servers, 4 clients",
      bar: 0.022, seeds: 10,
      system: """
        roles: { placement: 3, shard: [3, 3, 3] }, options: { rebalance_every: "300ms" }
        """,
      clients: """
        workload: "sharded-key-value", count: 4
        """)
  ]
}

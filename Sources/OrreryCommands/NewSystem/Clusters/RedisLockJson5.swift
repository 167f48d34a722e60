// Written by scripts/embed-example.

extension ClusterTemplate {
  static let redisLockJson5: SystemTemplate.File = SystemTemplate.File(
    path: "lock.json5",
    text: #"""
      {
        orrery: 1,
        name: "redis/lock",
        summary: "After a failover two clients hold the lock, although neither pauses.",
        system: {
          protocol: "programs", roles: { redis: 3, sentinel: 3 },
          options: {
            programs: {
              redis: {
                command: ["./start-redis.sh"], ready: { log: "Ready to accept" }, env: { MIN_REPLICAS: "0" },
              },
              sentinel: { command: ["./start-sentinel.sh"], after: "redis", ready: { port: 26379 } },
            },
          },
        },
        clients: { workload: "lock", count: 2, rate: 10, command: ["python3", "driver.py"] },
        faults: { script: [{ at: "12s", for: "8s", do: "partition", group: ["n1", "n7"] }] },
        phases: { chaos: "20s", quiet: "2s" },
        expect: { finding: ["no-lost-update"], within: 3 },
      }

      """#)
}

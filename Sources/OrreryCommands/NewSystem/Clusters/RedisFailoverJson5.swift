// Written by scripts/embed-example.

extension ClusterTemplate {
  static let redisFailoverJson5: SystemTemplate.File = SystemTemplate.File(
    path: "failover.json5",
    text: #"""
      // The Sentinels need a while to learn of the replicas and of each other.
      {
        orrery: 1,
        name: "redis/failover",
        summary: "A primary that is cut off with a client acknowledges writes that the failover discards.",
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
        clients: { workload: "set", count: 2, rate: 20, command: ["python3", "driver.py"] },
        faults: { script: [{ at: "12s", for: "8s", do: "partition", group: ["n1", "n7"] }] },
        phases: { chaos: "20s", quiet: "15s" },
        expect: { finding: ["set-full"], within: 3 },
      }

      """#)
}

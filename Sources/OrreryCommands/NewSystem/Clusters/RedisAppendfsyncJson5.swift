// Written by scripts/embed-example.

extension ClusterTemplate {
  static let redisAppendfsyncJson5: SystemTemplate.File = SystemTemplate.File(
    path: "appendfsync.json5",
    text: #"""
      {
        orrery: 1,
        name: "redis/appendfsync",
        summary: "With appendfsync everysec, a power loss takes up to a second of acknowledged writes.",
        system: {
          protocol: "programs", roles: { redis: 1 },
          options: {
            programs: {
              redis: {
                command: ["./start-redis.sh"], ready: { log: "Ready to accept" }, env: { APPENDFSYNC: "everysec" },
              },
            },
          },
        },
        clients: { workload: "set", count: 2, rate: 50, command: ["python3", "driver.py"] },
        faults: { max_down: 1, "power-loss": { every: "2s", lasts: ["100ms", "500ms"] } },
        phases: { chaos: "6s", quiet: "1s" },
        expect: { finding: ["set-full"], within: 3 },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let redisSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "swarm.json5",
    text: #"""
      {
        orrery: 1,
        name: "redis/swarm",
        summary: "One server with appendfsync always keeps a set and a queue under all kinds of fault.",
        system: {
          protocol: "programs", roles: { redis: 1 },
          options: {
            programs: {
              redis: {
                command: ["./start-redis.sh"], ready: { log: "Ready to accept" }, env: { APPENDFSYNC: "always" },
              },
            },
          },
        },
        clients: { workload: "set", count: 3, rate: 60, command: ["python3", "driver.py"] },
        varies: { "clients.workload": ["set", "queue"] },
        faults: {
          swarm: true, max_down: 1,
          partition: { among: ["redis", "client"], every: "4s", lasts: ["500ms", "5s"] },
          crash: { every: "6s", lasts: ["100ms", "3s"] },
          "power-loss": { every: "4s", lasts: ["100ms", "3s"] },
          pause: { every: "6s", lasts: ["200ms", "4s"] },
          "stalled-disk": { every: "8s", lasts: ["200ms", "4s"] },
        },
        phases: { chaos: "12s", quiet: "2s" },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let natsSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "swarm.json5",
    text: #"""
      {
        orrery: 1,
        name: "nats/swarm",
        summary: "A stream with three replicas under kills, pauses and partitions.",
        system: {
          protocol: "programs", roles: { nats: 3 },
          options: { programs: { nats: { command: ["./start-nats.sh"], ready: { log: "Server is ready" } } } },
        },
        clients: { workload: "set", count: 2, rate: 10, command: ["python3", "driver.py"] },
        faults: {
          swarm: true, max_down: 1,
          partition: { among: "nats", every: "5s", lasts: ["500ms", "5s"] },
          crash: { every: "5s", lasts: ["100ms", "3s"] },
          pause: { every: "5s", lasts: ["200ms", "4s"] },
        },
        phases: { chaos: "15s", quiet: "15s" },
      }

      """#)
}

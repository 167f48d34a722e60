// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "swarm.json5",
    text: #"""
      {
        orrery: 1,
        name: "zookeeper/swarm",
        summary: "Writes, and reads that follow a write, are linearizable under all kinds of fault.",
        system: {
          protocol: "programs", roles: { zookeeper: 3 },
          options: {
            programs: {
              zookeeper: {
                setup: ["./setup.sh"], command: ["./start-zookeeper.sh"],
                ready: { log: "- broadcast" }, leader: "LEADING", env: { TRUST_EMPTY: "true" },
              },
            },
          },
        },
        clients: { workload: "lin-kv", count: 3, rate: 20, command: ["python3", "driver.py"] },
        faults: {
          swarm: true, max_down: 1,
          partition: { among: "zookeeper", every: "4s", lasts: ["500ms", "5s"] },
          crash: { every: "6s", lasts: ["100ms", "3s"] },
          "power-loss": { every: "4s", lasts: ["100ms", "3s"] },
          pause: { every: "6s", lasts: ["200ms", "4s"] },
          "stalled-disk": { every: "8s", lasts: ["200ms", "4s"] },
        },
        phases: { chaos: "12s", quiet: "3s" },
      }

      """#)
}

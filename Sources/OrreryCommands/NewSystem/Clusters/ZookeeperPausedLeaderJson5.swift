// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperPausedLeaderJson5: SystemTemplate.File = SystemTemplate.File(
    path: "paused-leader.json5",
    text: #"""
      {
        orrery: 1,
        name: "zookeeper/paused-leader",
        summary: "A deposed leader answers sync by itself, so the read after it is stale.",
        system: {
          protocol: "programs", roles: { zookeeper: 3 },
          options: {
            programs: {
              zookeeper: {
                setup: ["./setup.sh"], command: ["./start-zookeeper.sh"],
                ready: { log: "- broadcast" }, leader: "LEADING",
              },
            },
          },
        },
        clients: {
          workload: "lin-kv", count: 6, rate: 60, command: ["python3", "driver.py"], env: { BEFORE_READ: "sync" },
        },
        faults: { script: [{ at: "1s", for: "1900ms", do: "pause", node: "leader" }] },
        phases: { chaos: "3s", quiet: "2s" },
        expect: { finding: ["linearizable"], within: 10 },
      }

      """#)
}

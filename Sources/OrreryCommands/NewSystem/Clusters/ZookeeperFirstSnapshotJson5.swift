// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperFirstSnapshotJson5: SystemTemplate.File = SystemTemplate.File(
    path: "first-snapshot.json5",
    text: #"""
      {
        orrery: 1,
        name: "zookeeper/first-snapshot",
        summary: "A new server that loses power before its first snapshot is written back never starts again.",
        system: {
          protocol: "programs", roles: { zookeeper: 3 },
          options: {
            programs: {
              zookeeper: {
                setup: ["./setup.sh"], command: ["./start-zookeeper.sh"],
                ready: { log: "- broadcast" }, leader: "LEADING", env: { TRUST_EMPTY: "false" },
              },
            },
          },
        },
        clients: { workload: "lin-kv", count: 2, rate: 20, command: ["python3", "driver.py"] },
        faults: { max_down: 1, "power-loss": { every: "1500ms", lasts: ["100ms", "500ms"] } },
        phases: { chaos: "4s", quiet: "2s" },
        expect: { finding: ["server-recovers"], within: 10 },
      }

      """#)
}

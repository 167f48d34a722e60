// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperStaleReadsJson5: SystemTemplate.File = SystemTemplate.File(
    path: "stale-reads.json5",
    text: #"""
      {
        orrery: 1,
        name: "zookeeper/stale-reads",
        summary: "A follower answers a read from its own state.",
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
          workload: "lin-kv", count: 6, rate: 100, command: ["python3", "driver.py"], env: { BEFORE_READ: "nothing" },
        },
        faults: { partition: { among: "zookeeper", every: "1s", lasts: ["300ms", "800ms"], shapes: ["isolate"] } },
        phases: { chaos: "4s", quiet: "1s" },
        expect: { finding: ["linearizable"], within: 5 },
      }

      """#)
}

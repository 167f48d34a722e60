// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperLogGapJson5: SystemTemplate.File = SystemTemplate.File(
    path: "log-gap.json5",
    text: #"""
      // ZOOKEEPER-4541 and ZOOKEEPER-4712: 3.8.0 has them, and 3.9.6 does not.
      {
        orrery: 1,
        name: "zookeeper/log-gap",
        summary: "A follower that loses its leader during a slow fsync leaves a gap in its log.",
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
        clients: { workload: "lin-kv", count: 3, rate: 20, command: ["python3", "driver.py"] },
        faults: {
          script: [
            { at: "1ms", for: "2s", do: "stalled-disk", node: "n1" },
            { at: "1500ms", for: "300ms", do: "crash", node: "n3" },
            { at: "4s", for: "100ms", do: "crash", node: "n1" },
          ],
        },
        phases: { chaos: "4200ms", quiet: "2s" },
        expect: { finding: ["linearizable"], within: 10 },
      }

      """#)
}

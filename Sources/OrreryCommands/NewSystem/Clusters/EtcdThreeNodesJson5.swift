// Written by scripts/embed-example.

extension ClusterTemplate {
  static let etcdThreeNodesJson5: SystemTemplate.File = SystemTemplate.File(
    path: "three-nodes.json5",
    text: #"""
      {
        orrery: 1,
        name: "etcd/three-nodes",
        summary: "Three members stay linearizable under partitions and power loss.",
        system: {
          protocol: "programs", roles: { etcd: 3 },
          options: {
            programs: {
              etcd: {
                command: ["./start-etcd.sh"], ready: { log: "published local member" }, leader: "became leader",
              },
            },
          },
        },
        clients: { workload: "lin-kv", count: 3, rate: 20, command: ["python3", "driver.py"] },
        faults: {
          max_down: 3,
          partition: {
            among: "etcd", every: "5s", lasts: ["1s", "4s"], shapes: ["isolate-leader", "isolate", "split"],
          },
          "power-loss": { every: "4s", lasts: ["200ms", "2s"] },
        },
        phases: { chaos: "20s", quiet: "5s" },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let etcdSingleNodeJson5: SystemTemplate.File = SystemTemplate.File(
    path: "single-node.json5",
    text: #"""
      // etcd before 3.4.21 acknowledges a write before its write-ahead log is synced, if the cluster
      // has one member: https://github.com/etcd-io/etcd/issues/14370
      {
        orrery: 1,
        name: "etcd/single-node",
        summary: "One member keeps every acknowledged write through power losses.",
        system: {
          protocol: "programs", roles: { etcd: 1 },
          options: {
            programs: {
              etcd: {
                command: ["./start-etcd.sh"], ready: { log: "published local member" }, leader: "became leader",
              },
            },
          },
        },
        clients: { workload: "lin-kv", count: 4, rate: 100, command: ["python3", "driver.py"] },
        faults: { max_down: 1, "power-loss": { every: "2s", lasts: ["10ms", "200ms"] } },
        phases: { chaos: "8s", quiet: "2s" },
      }

      """#)
}

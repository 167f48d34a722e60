// Written by scripts/embed-example.

extension ClusterTemplate {
  static let etcdSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "swarm.json5",
    text: #"""
      {
        orrery: 1,
        name: "etcd/swarm",
        summary: "Registers, sets, transactions, watches and fenced locks under all kinds of fault.",
        system: {
          protocol: "programs", roles: { etcd: 3 },
          options: {
            programs: {
              etcd: {
                command: ["./start-etcd.sh"], ready: { log: "published local member" }, leader: "became leader",
                env: { ETCD_SNAPSHOT_COUNT: "100000" },
              },
            },
          },
        },
        clients: { workload: "lin-kv", count: 3, rate: 40, command: ["python3", "driver.py"] },
        varies: {
          "system.roles.etcd": [3, 1, 3],
          "system.options.programs.etcd.env.ETCD_SNAPSHOT_COUNT": ["100000", "20"],
          clients: [
            { workload: "lin-kv", count: 4, rate: 60, command: ["python3", "driver.py"] },
            { workload: "set", count: 3, rate: 60, command: ["python3", "driver.py"] },
            { workload: "txn-list-append", count: 3, rate: 40, command: ["python3", "driver.py"] },
            { workload: "watch", count: 3, rate: 60, command: ["python3", "driver.py"] },
            { workload: "lock", count: 3, rate: 10, fencing: true, command: ["python3", "driver.py"] },
          ],
        },
        faults: {
          swarm: true, max_down: 1,
          partition: { among: "etcd", every: "4s", lasts: ["500ms", "5s"],
            shapes: ["isolate-leader", "isolate", "split"] },
          crash: { every: "6s", lasts: ["100ms", "3s"] },
          "power-loss": { every: "4s", lasts: ["100ms", "3s"] },
          pause: { every: "6s", lasts: ["200ms", "4s"] },
          "stalled-disk": { every: "8s", lasts: ["200ms", "4s"] },
        },
        phases: { chaos: "15s", quiet: "4s" },
      }

      """#)
}

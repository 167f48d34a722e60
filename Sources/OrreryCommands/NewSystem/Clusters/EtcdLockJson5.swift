// Written by scripts/embed-example.

extension ClusterTemplate {
  static let etcdLockJson5: SystemTemplate.File = SystemTemplate.File(
    path: "lock.json5",
    text: #"""
      {
        orrery: 1,
        name: "etcd/lock",
        summary: "A lock without a fencing token loses updates when its holder pauses.",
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
        clients: { workload: "lock", count: 3, rate: 10, fencing: false, command: ["python3", "driver.py"] },
        faults: { pause: { victims: "client", every: "2s", lasts: ["3s", "4s"] } },
        phases: { chaos: "12s", quiet: "2s" },
        expect: { finding: ["no-lost-update"], within: 10 },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let etcdGuaranteesSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "guarantees-swarm.json5",
    text: #"""
      // Debian 12's etcd 3.4.23 breaks some of these guarantees: see Orrery's docs/internals/real-server-bugs.md.
      {
        orrery: 1,
        name: "etcd/guarantees-swarm",
        summary: "The API guarantees of revisions, watches, leases and locks under all kinds of fault.",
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
        clients: { count: 3, command: ["python3", "guarantees.py"], env: { OPERATIONS: "put get" } },
        varies: {
          "system.roles.etcd": [3, 1],
          // A run ends at its first violation, so each leaves some operations out.
          "clients.env.OPERATIONS": [
            "put get watch", "put delete get compact", "put delete compact watch", "put lease", "get lock",
          ],
        },
        faults: {
          swarm: true, max_down: 1,
          partition: { among: "etcd", every: "4s", lasts: ["500ms", "5s"],
            shapes: ["isolate-leader", "isolate", "split"] },
          crash: { every: "6s", lasts: ["100ms", "3s"] },
          "power-loss": { every: "4s", lasts: ["100ms", "3s"] },
          pause: { every: "6s", lasts: ["200ms", "6s"] },
          "stalled-disk": { every: "8s", lasts: ["200ms", "6s"] },
        },
        phases: { chaos: "15s", quiet: "3s" },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let natsDivergedReplicasJson5: SystemTemplate.File = SystemTemplate.File(
    path: "diverged-replicas.json5",
    text: #"""
      {
        orrery: 1,
        name: "nats/diverged-replicas",
        summary: "With Debian 12's 2.9.10, partitions alone make replicas diverge and lose acknowledged messages.",
        system: {
          protocol: "programs",
          roles: { nats: 3 },
          options: {
            programs: { nats: { command: ["./start-nats.sh"], ready: { log: "Server is ready" } } },
          },
        },
        clients: { workload: "set", count: 2, rate: 10, command: ["python3", "driver.py"] },
        faults: {
          swarm: true,
          script: [
            {
              at: "3264204526ns",
              for: "2765635545ns",
              do: "partition",
              shape: "split",
              group: ["n2", "n3"],
              others: ["n1", "n4", "n5"],
            },
            {
              at: "6020612871ns",
              for: "3165313137ns",
              do: "partition",
              shape: "isolate",
              group: ["n2", "n4", "n5"],
              others: ["n1", "n3"],
            },
            {
              at: "9200150926ns",
              for: "2747021761ns",
              do: "partition",
              shape: "split",
              group: ["n3", "n4", "n5"],
              others: ["n1", "n2"],
            },
            {
              at: "12642141788ns",
              for: "2357858212ns",
              do: "partition",
              shape: "one-way",
              group: ["n1", "n2", "n4", "n5"],
              others: ["n3"],
            },
          ],
        },
        phases: { chaos: "15s", quiet: "15s" },
        check: { early_stop: true, always: [], eventually: ["set-full"] },
        capsule: {
          seed: "0x74dc44252fcb16f8",
          property: "set-full",
          kind: "lost",
          digest: "135db23d4e930233",
          events: 2692,
          from: "nats/swarm.json5@0x74dc44252fcb16f8",
        },
      }

      """#)
}

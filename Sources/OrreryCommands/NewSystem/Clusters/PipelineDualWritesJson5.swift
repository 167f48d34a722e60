// Written by scripts/embed-example.

extension ClusterTemplate {
  static let pipelineDualWritesJson5: SystemTemplate.File = SystemTemplate.File(
    path: "dual-writes.json5",
    text: #"""
      {
        orrery: 1,
        name: "pipeline/dual-writes",
        summary: "An application that writes to the database and the cache leaves them apart.",
        system: {
          protocol: "programs", roles: { primary: 1, standby: 1, cache: 1, consumer: 0 },
          options: {
            programs: {
              primary: { setup: ["./setup.sh"], command: ["./start-postgres.sh"], ready: { log: "ready to accept" } },
              standby: { after: "primary", command: ["./start-postgres.sh"], ready: { log: "started streaming" } },
              cache: { command: ["redis-server", "--protected-mode", "no", "--save", ""], ready: { port: 6379 } },
              consumer: {
                after: "standby", command: ["python3", "consumer.py"], ready: { log: "streaming" }, restart: true,
              },
            },
          },
        },
        clients: { command: ["python3", "application.py"], env: { DUAL_WRITES: "1" } },
        faults: { script: [{ at: "1s", for: "2s", do: "partition", group: ["n3"] }] },
        phases: { chaos: "5s", quiet: "10s" },
        expect: { finding: ["test-passes"], within: 1 },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let pipelineFailoverJson5: SystemTemplate.File = SystemTemplate.File(
    path: "failover.json5",
    text: #"""
      {
        orrery: 1,
        name: "pipeline/failover",
        summary: "Logical decoding streams a commit that still waits for its standby, and a failover loses it.",
        system: {
          protocol: "programs", roles: { primary: 1, standby: 1, cache: 1, consumer: 1 },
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
        clients: { command: ["python3", "application.py"] },
        faults: {
          script: [
            { at: "1s", for: "2s", do: "partition", group: ["n2"] },
            { at: "2s", do: "death", node: "n1" },
          ],
        },
        phases: { chaos: "5s", quiet: "10s" },
        expect: { finding: ["test-passes"], within: 1 },
      }

      """#)
}

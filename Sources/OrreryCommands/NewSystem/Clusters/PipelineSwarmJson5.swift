// Written by scripts/embed-example.

extension ClusterTemplate {
  static let pipelineSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "swarm.json5",
    text: #"""
      {
        orrery: 1,
        name: "pipeline/swarm",
        summary: "With change data capture the cache converges.",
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
          max_down: 1,
          crash: { victims: "consumer", every: "1500ms", lasts: ["100ms", "1s"] },
          script: [{ at: "1s", for: "2s", do: "partition", group: ["n3"] }],
        },
        phases: { chaos: "5s", quiet: "10s" },
      }

      """#)
}

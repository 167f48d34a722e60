// Written by scripts/embed-example.

extension ClusterTemplate {
  static let postgresSwarmJson5: SystemTemplate.File = SystemTemplate.File(
    path: "swarm.json5",
    text: #"""
      {
        orrery: 1,
        name: "postgres/swarm",
        summary: "Serializable transactions with a synchronous standby, under all kinds of fault.",
        system: {
          protocol: "programs", roles: { primary: 1, standby: 1 },
          options: {
            programs: {
              primary: {
                user: "postgres", setup: ["./setup.sh"], command: ["./start-postgres.sh"],
                ready: { log: "ready to accept connections" }, env: { SYNCHRONOUS_STANDBY: "*" },
              },
              standby: {
                user: "postgres", after: "primary", command: ["./start-postgres.sh"],
                ready: { log: "ready to accept" },
              },
            },
          },
        },
        clients: { workload: "set", count: 3, rate: 30, command: ["python3", "driver.py"] },
        varies: {
          clients: [
            { workload: "set", count: 3, rate: 30, command: ["python3", "driver.py"] },
            { workload: "bank", count: 3, rate: 30, command: ["python3", "driver.py"] },
            {
              workload: "txn-list-append", count: 3, rate: 30, consistency_models: ["serializable"],
              command: ["python3", "driver.py"],
            },
          ],
        },
        faults: {
          swarm: true, max_down: 1,
          partition: { every: "4s", lasts: ["500ms", "5s"] },
          crash: { every: "6s", lasts: ["100ms", "3s"] },
          "power-loss": { every: "4s", lasts: ["100ms", "3s"] },
          pause: { every: "6s", lasts: ["200ms", "4s"] },
          "stalled-disk": { every: "8s", lasts: ["200ms", "4s"] },
        },
        phases: { chaos: "12s", quiet: "3s" },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let postgresIsolationJson5: SystemTemplate.File = SystemTemplate.File(
    path: "isolation.json5",
    text: #"""
      {
        orrery: 1,
        name: "postgres/isolation",
        summary: "Repeatable read is snapshot isolation, and allows write skew.",
        system: {
          protocol: "programs", roles: { primary: 1 },
          options: {
            programs: {
              primary: {
                user: "postgres", setup: ["./setup.sh"], command: ["./start-postgres.sh"],
                ready: { log: "ready to accept connections" }, env: { SYNCHRONOUS_COMMIT: "on" },
              },
            },
          },
        },
        clients: {
          workload: "txn-list-append", count: 4, rate: 400, key_count: 3, consistency_models: ["serializable"],
          command: ["python3", "driver.py"], env: { ISOLATION: "repeatable read" },
        },
        faults: {},
        phases: { chaos: "2s", quiet: "0s" },
        expect: { finding: ["isolation"], within: 3 },
      }

      """#)
}

// Written by scripts/embed-example.

extension ClusterTemplate {
  static let postgresSynchronousCommitJson5: SystemTemplate.File = SystemTemplate.File(
    path: "synchronous-commit.json5",
    text: #"""
      {
        orrery: 1,
        name: "postgres/synchronous-commit",
        summary: "With synchronous_commit off, a power loss takes acknowledged commits.",
        system: {
          protocol: "programs", roles: { primary: 1 },
          options: {
            programs: {
              primary: {
                user: "postgres", setup: ["./setup.sh"], command: ["./start-postgres.sh"],
                ready: { log: "ready to accept connections" }, env: { SYNCHRONOUS_COMMIT: "off" },
              },
            },
          },
        },
        clients: { workload: "set", count: 2, rate: 50, command: ["python3", "driver.py"] },
        faults: { max_down: 1, "power-loss": { every: "2s", lasts: ["100ms", "500ms"] } },
        phases: { chaos: "5s", quiet: "2s" },
        expect: { finding: ["set-full"], within: 3 },
      }

      """#)
}

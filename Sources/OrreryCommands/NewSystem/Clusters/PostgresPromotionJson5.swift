// Written by scripts/embed-example.

extension ClusterTemplate {
  static let postgresPromotionJson5: SystemTemplate.File = SystemTemplate.File(
    path: "promotion.json5",
    text: #"""
      {
        orrery: 1,
        name: "postgres/promotion",
        summary: "A promoted asynchronous standby lacks acknowledged commits.",
        system: {
          protocol: "programs", roles: { primary: 1, standby: 1 },
          options: {
            programs: {
              primary: {
                user: "postgres", setup: ["./setup.sh"], command: ["./start-postgres.sh"],
                ready: { log: "ready to accept connections" }, env: { SYNCHRONOUS_STANDBY: "" },
              },
              standby: {
                user: "postgres", after: "primary", command: ["./start-postgres.sh"],
                ready: { log: "ready to accept" }, env: { PROMOTE: "1" },
              },
            },
          },
        },
        clients: { workload: "set", count: 2, rate: 50, command: ["python3", "driver.py"] },
        faults: {
          script: [
            { at: "1s", for: "2s", do: "partition", group: ["n2"] },
            { at: "2s", do: "death", node: "n1" },
          ],
        },
        phases: { chaos: "8s", quiet: "2s" },
        expect: { finding: ["set-full"], within: 3 },
      }

      """#)
}

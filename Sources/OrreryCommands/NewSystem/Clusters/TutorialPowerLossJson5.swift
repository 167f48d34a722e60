// Written by scripts/embed-example.

extension ClusterTemplate {
  static let tutorialPowerLossJson5: SystemTemplate.File = SystemTemplate.File(
    path: "power-loss.json5",
    text: #"""
      {
        orrery: 1,
        name: "tutorial/power-loss",
        system: {
          protocol: "programs", roles: { store: 1 },
          options: { programs: { store: { command: ["python3", "server.py"], ready: { port: 7000 } } } },
        },
        clients: { workload: "lin-kv", count: 2, rate: 50, command: ["python3", "driver.py"] },
        faults: { max_down: 1, "power-loss": { every: "1s", lasts: ["100ms", "300ms"] } },
        phases: { chaos: "4s", quiet: "1s" },
      }

      """#)
}

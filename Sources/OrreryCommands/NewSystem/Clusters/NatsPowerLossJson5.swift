// Written by scripts/embed-example.

extension ClusterTemplate {
  static let natsPowerLossJson5: SystemTemplate.File = SystemTemplate.File(
    path: "power-loss.json5",
    text: #"""
      // https://github.com/nats-io/nats-server/issues/7564
      // After 30 s the kernel has written back the creation of the stream, which would otherwise be lost too.
      {
        orrery: 1,
        name: "nats/power-loss",
        summary: "JetStream acknowledges messages before it syncs them.",
        system: {
          protocol: "programs", roles: { nats: 3 },
          options: { programs: { nats: { command: ["./start-nats.sh"], ready: { log: "Server is ready" } } } },
        },
        clients: { workload: "set", count: 2, rate: 10, command: ["python3", "driver.py"] },
        faults: {
          script: [
            { at: "33s", for: "1s", do: "power-loss", node: "n1" },
            { at: "33s", for: "1s", do: "power-loss", node: "n2" },
            { at: "33s", for: "1s", do: "power-loss", node: "n3" },
          ],
        },
        phases: { chaos: "34s", quiet: "10s" },
        expect: { finding: ["set-full"], within: 3 },
      }

      """#)
}

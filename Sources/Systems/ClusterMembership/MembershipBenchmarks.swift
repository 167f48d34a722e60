import Exploration
package import SystemKit

/// The detectors with faults and all rules, and the cost of an event in a cluster ten times as large.
package enum MembershipBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    Benchmark(
      "membership-phi", summary: "5 members with phi accrual, faults, all invariants",
      bar: .ofReference(0.077)
    ) { worlds(of: 5, detector: "phi").events(inSeeds: 60) },
    Benchmark(
      "membership-25", summary: "25 SWIM members, faults, all invariants", bar: .ofReference(0.046)
    ) { worlds(of: 25, detector: "swim").events(inSeeds: 30) },
    Benchmark(
      "membership-250", summary: "250 SWIM members, the same faults, all invariants",
      bar: .besides(benchmark: "membership-25", atMost: 2, without: "with 25")
    ) { worlds(of: 250, detector: "swim").events(inSeeds: 3) },
  ]

  private static func worlds(of size: Int, detector: String) -> SimulationExperiment {
    System.membership.benchmarkWorlds(
      """
      {
        orrery: 1,
        name: "benchmark",
        summary: "Everything on.",
        system: {
          protocol: "membership", roles: { server: \(size) },
          options: { detector: "\(detector)", push_pull_interval: "5s" },
        },
        clients: { workload: "members", count: 1 },
        network: { loss: 0.02, duplication: 0.02, reordering: 0.02, hold_back: "1s" },
        clocks: { drift_ppb: 200000 },
        faults: {
          partition: { every: "20s", lasts: ["1s", "10s"], shapes: ["isolate"] },
          crash: { every: "15s", lasts: ["1s", "15s"] },
          pause: { every: "15s", lasts: ["1s", "10s"] },
          script: [{ at: "5s", do: "death", node: "n2" }],
        },
        phases: { chaos: "30s", quiet: "75s" },
      }
      """)
  }
}

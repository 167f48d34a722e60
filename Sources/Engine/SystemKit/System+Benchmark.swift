package import Exploration
import Scenarios
import Simulation
import Text

extension System {
  /// The worlds of a scenario that a benchmark keeps in its own code, so that it needs no file and never
  /// changes silently; a mistake in it traps.
  package func benchmarkWorlds(_ text: String) -> SimulationExperiment {
    do throws(ScenarioError) {
      let scenario = try Scenario(SourceText(text, file: "benchmark"))
      return try simulate(scenario, defects: [])
    } catch {
      fatalError("the benchmark scenario is malformed:\n\(error.render())")
    }
  }

  /// The benchmark of this system with every fault, rule and judge on, and a share of the bare loop's
  /// speed as its bar; `system` and `clients` are what a scenario says of them, without braces.
  public func benchmark(
    _ title: String, of cluster: String, bar: Double, seeds: UInt64 = 20, system: String,
    clients: String
  ) -> Benchmark {
    let text = """
      {
        orrery: 1,
        name: "benchmark",
        summary: "Everything on.",
        system: { protocol: "\(name)", \(system) },
        clients: { \(clients) },
        network: {
          delay: { kind: "exponential", shortest: "200us", mean: "1ms" },
          loss: 0.05, duplication: 0.05, reordering: 0.05, hold_back: "200ms",
        },
        disk: { sync: { kind: "exponential", shortest: "50us", mean: "500us" } },
        clocks: { offset: "500ms", drift_ppb: 200000 },
        faults: {
          swarm: true, victims: "all", max_down: 1,
          partition: { every: "600ms", lasts: ["50ms", "800ms"] },
          crash: { every: "800ms", lasts: ["10ms", "500ms"] },
          "power-loss": { every: "800ms", lasts: ["10ms", "500ms"] },
          pause: { every: "500ms", lasts: ["10ms", "600ms"] },
        },
        phases: { chaos: "3s", quiet: "1500ms" },
      }
      """
    return Benchmark(
      title, summary: "\(cluster), faults, all invariants, histories recorded and checked",
      bar: .ofReference(bar)
    ) { benchmarkWorlds(text).events(inSeeds: seeds) }
  }
}

extension SimulationExperiment {
  /// Runs and judges the first seeds, and returns how many events they had.
  package func events(inSeeds count: UInt64) -> UInt64 {
    (1...count).reduce(0) { $0 + run(seed: $1, recording: .none).outcome.events }
  }
}

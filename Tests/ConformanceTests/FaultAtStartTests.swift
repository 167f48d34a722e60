import Catalog
import Exploration
import Scenarios
import SystemKit
import Testing

/// A node that is down at time zero starts late for the first time, which is no restart.
@Suite struct FaultAtStartTests {
  @Test(arguments: ["power-loss", "wipe"], ["0ms", "30ms"])
  func `a bookie that never ran has lost no disk`(fault: String, lasts: String) throws {
    let script = ScenarioSetting(
      name: "faults.script", text: #"[{at: "0ms", for: "\#(lasts)", do: "\#(fault)", node: "n1"}]"#)
    let scenario = try Repository.scenario(
      "ledgers/steady.json5", settings: [script, .events(2_000)])
    let outcome = try OrreryCatalog.systems.experiment(for: scenario).run(seed: 1).outcome
    #expect(outcome.finding == nil)
    #expect(outcome.events > 1_000)
  }
}

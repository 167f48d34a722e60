import Exploration
import Scenarios
import Simulation
import Testing
import Text

/// `disk.lost_appends`, from the scenario to the storage engines.
struct LostAppendTests {
  @Test(arguments: ["lsm", "btree"])
  func `an engine recovers from garbage at the end of its files`(engine: String) throws {
    let outcomes = try ["zeros", "garbage"].map { content in
      try Repository.run(
        "storage-engine/steady",
        with: [
          "system.options.engine": engine, "clients.keys": "20", "clients.timeout": "4ms",
          "disk.model": "sectors", "disk.sector_size": "64", "disk.lost_appends": content,
          "phases": #"{ chaos: "100ms", quiet: "30ms" }"#,
          "faults": #"{ max_down: 1, "power-loss": { every: "4ms", lasts: ["50us", "300us"] } }"#,
        ]
      ).outcome
    }
    #expect(outcomes.allSatisfy { $0.verdict == .valid })
    let marks = outcomes[1].marks.filter { $0.count > 0 }.map(\.name)
    #expect(marks.contains("wal-tail-discarded") && !marks.contains("corruption-detected"))
  }

  @Test func `the key needs a disk of sectors`() {
    let error = #expect(throws: ScenarioError.self) {
      try Repository.scenario(
        named: "storage-engine/steady", with: ["disk.lost_appends": "garbage"])
    }
    #expect(error?.hint == #"add model: "sectors" to the section disk"#)
  }
}

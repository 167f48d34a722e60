import Catalog
import Exploration
import Scenarios
import SystemKit
import TestKit
import Testing

/// The replicated database, and what is built on it, across slow links and with roles to spare.
@Suite struct DistantDatabaseTests {
  static let families: [String] = ["replication", "derived-data", "end-to-end", "event-sourcing"]

  @Test(arguments: [(13, "200ms", "25ms"), (20, "200ms", "25ms"), (200, "4s", "500ms")])
  func `a leader is elected and serves over slow links`(
    delay: Int, lease: String, heartbeat: String
  ) throws {
    let outcome: Outcome = try Repository.run(
      "replication/steady",
      with: [
        "network.delay": "\(delay)ms", "clients.timeout": "\(delay * 15)ms",
        "system.options": "{lease: '\(lease)', heartbeat: '\(heartbeat)', patience: '\(lease)'}",
        "phases.quiet": "\(delay * 200)ms",
      ]
    ).outcome
    #expect(outcome.verdict == .valid)
    #expect(outcome.operations.ok > 50)
  }

  @Test(arguments: families)
  func `a monitor is idle, with a warning, unless failover is by a monitor`(family: String) throws {
    let scenario: Scenario = try Repository.scenario(
      named: "\(family)/steady", with: ["system.roles.monitor": "1", "limits.events": "3000"])
    let system: System = try OrreryCatalog.systems.system(of: scenario)
    let outcome: Outcome = try system.experiment(for: scenario).run(seed: 1).outcome
    #expect(outcome.finding == nil && outcome.operations.ok > 0)
    #expect(!outcome.marks.contains { $0.name == "leader-promoted" })
    #expect(system.warnings(scenario).map { $0.contains("role monitor has no effect") } == [true])
    #expect(try system.warnings(Repository.scenario("\(family)/steady.json5")).isEmpty)
  }

  @Test func `coordinators that no election asks get a warning`() throws {
    let scenario: Scenario = try Repository.scenario(
      named: "derived-data/steady", with: ["system.options.database": "{failover: 'none'}"])
    let warnings: [String] = try OrreryCatalog.systems.system(of: scenario).warnings(scenario)
    #expect(warnings.map { $0.contains("system.options.database.failover") } == [true])
  }
}

@Suite(.enabled(if: isAuditing)) struct DistantDatabaseAudits {
  @Test(arguments: DistantDatabaseTests.families)
  func `default timeouts serve clients over links of 20 ms`(family: String) throws {
    let outcome: Outcome = try Repository.run(
      "\(family)/steady", with: ["network.delay": "20ms", "phases.quiet": "30s"]
    ).outcome
    #expect(outcome.verdict == .valid)
    #expect(outcome.operations.ok > 50)
  }
}

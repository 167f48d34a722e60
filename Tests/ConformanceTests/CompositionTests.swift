import Catalog
import Determinism
import Exploration
import Histories
import ProtocolKit
import Scenarios
import SystemKit
import Testing
import Text

/// Embedded systems keep their rules, options and clients inside their hosts.
@Suite struct CompositionTests {
  private func experiment(
    _ name: String, _ settings: KeyValuePairs<String, String> = [:], planting: [String] = []
  ) throws -> Experiment {
    let scenario = try Repository.scenario(
      "\(name).json5", settings: settings.map { ScenarioSetting(name: $0, text: $1) })
    return try OrreryCatalog.systems.experiment(for: scenario, planting: planting)
  }

  private func checks(of rule: String, in outcome: Outcome) -> Int {
    outcome.properties.first { $0.name == rule }?.checked ?? 0
  }

  @Test(arguments: [
    ("fencing/swarm", ""), ("replication/steady", "coordinator-raft-"),
    ("log-broker/steady", "controller-raft-"), ("queue-broker/steady", "broker-raft-"),
    ("commit/over-consensus", "coordinator-raft-"),
    ("commit/replicated-participants", "participant-raft-"),
  ])
  func `the rules of Raft run in every host`(scenario: String, prefix: String) throws {
    let outcome = try experiment(scenario, ["limits.events": "2500"]).run(seed: 2).outcome
    #expect(outcome.finding == nil)
    for rule in ["election-safety", "one-vote-per-term", "durability", "equal-state"] {
      #expect(checks(of: prefix + rule, in: outcome) > 0, "\(prefix)\(rule)")
    }
  }

  @Test func `no system has two rules of one name`() {
    for system in OrreryCatalog.systems {
      let names = system.rules.map(\.slug)
      #expect(Set(names).count == names.count, "\(system.name)")
    }
  }

  @Test func `the pipeline is judged by the rules and checkers of all its parts`() throws {
    let record = try experiment("derived-data/steady").run(seed: 1)
    #expect(record.outcome.verdict == .valid)
    for rule in [
      "database-acknowledged-is-copied", "database-coordinator-raft-durability",
      "log-acknowledged-counts", "log-controller-raft-durability", "cdc-no-gap", "view-converges",
    ] {
      #expect(checks(of: rule, in: record.outcome) > 0, "\(rule)")
    }
    #expect(try record.outcome.result(of: "log").status == .holds)
    let processes = [["read", "write"], ["poll"], ["send"]].map { functions in
      Set(
        record.history.operations.map(\.invocation).filter { functions.contains($0.function) }
          .map(\.process))
    }
    #expect(processes.map(\.count) == [3, 1, 1])
    #expect(Set(processes.joined()).count == 5)
  }

  @Test(arguments: [
    ("repl-async-failover-loss", "database-committed-is-copied"),
    ("kafka-acks-leader-only", "log-acknowledged-counts"),
  ])
  func `a bug of a part is found in the pipeline`(defect: String, property: String) throws {
    let outcome = try experiment("derived-data/steady", planting: [defect]).run(seed: 1).outcome
    #expect(outcome.finding?.property == property)
  }

  @Test func `each section has its own options`() throws {
    let digests = try ["{}", "{database: {heartbeat: '20ms'}}", "{log: {heartbeat: '20ms'}}"].map {
      try experiment("derived-data/steady", ["system.options": $0, "limits.events": "1500"])
        .run(seed: 1).outcome.digest
    }
    #expect(Set(digests).count == 3)
  }

  @Test(arguments: [
    ("{databse: {}}", "did you mean \"database\"?"),
    ("{log: {lease: '1s'}}", "unknown key \"lease\""),
    ("{database: {replicate: 'statements'}}", "replicate must be \"rows\""),
    ("{pipeline: {publish: 'dual-write'}, views: {cache: 'aside'}}", "needs the change topic"),
    ("{pipeline: {enforce: ['view-prefx']}}", "did you mean \"view-prefix\"?"),
    ("{pipeline: {enforce: ['outbox-drains']}}", "a part that this pipeline lacks"),
    ("{connector: {start_delay: '10s'}}", "must end before the middle of the quiet phase"),
    ("{views: {rebuild_interval: '1ns'}}", "must be at least 1ms"),
    ("{log: {retention: '1s'}}", "log must keep every acknowledged record"),
  ])
  func `options that do not fit are refused`(options: String, message: String) {
    let error = #expect(throws: ScenarioError.self) {
      try experiment("derived-data/steady", ["system.options": options])
    }
    #expect(error?.render().contains(message) == true, "\(error?.render() ?? "")")
  }
}

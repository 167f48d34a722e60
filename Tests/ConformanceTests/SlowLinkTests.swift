import Catalog
import Determinism
import Exploration
import Foundation
import Scenarios
import SystemKit
import TestKit
import Testing

/// No timeout is fixed in the code: with its options scaled, a system works alike on slower links.
@Suite struct SlowLinkTests {
  /// Every `steady` scenario, then the protocols and mechanisms that have none.
  static let references: [String] =
    Repository.files(in: "Scenarios", suffix: "/steady.json5").map { String($0.dropLast(6)) }
    + [
      "client-crash", "redlock", "stale-plans", "leader-election", "unique-names", "config-watch",
    ].map { "fencing/\($0)?faults={}" }
    + [
      "commit/over-consensus?faults={}",
      "commit/steady?system.options.commit=three-phase&system.roles.coordinator=1",
      "queue-broker/steady?system.options.replication=mirrored",
      "transactions/steady?system.roles.replica=1&system.options.concurrency=snapshot",
    ]

  /// Compares the runs on slower links with the one on links of 1 ms.
  static func compare(_ scenario: ScaledScenario, delays: [Int64], seed: UInt64 = 1) throws {
    let near = try scenario.run(delay: 1, seed: seed)
    #expect(near.verdict == .valid && near.operations.ok > 0, "\(unmet(in: near))")
    for delay in delays {
      let far = try scenario.run(delay: delay, seed: seed)
      let links: Comment = "on links of \(delay) ms"
      #expect(far.verdict == .valid, "\(links.rawValue): \(unmet(in: far))")
      #expect(4 * far.operations.ok >= 3 * near.operations.ok, links)
      #expect(far.operations.info <= 2 * near.operations.info + 3, links)
      // A timer that fires too early shows as work, whether or not it sets a mark.
      let (nearCost, farCost) = (eventsPerOperation(in: near), eventsPerOperation(in: far))
      #expect(farCost <= 1.5 * nearCost, links)
      let (nearRetries, farRetries) = (retries(in: near), retries(in: far))
      #expect(farRetries <= 2 * nearRetries + 10, links)
    }
  }

  private static func unmet(in outcome: Outcome) -> [String] {
    outcome.properties.filter { $0.status != .holds && $0.waiver == nil }
      .map { "\($0.name): \($0.detail)" }
  }

  private static func eventsPerOperation(in outcome: Outcome) -> Double {
    Double(outcome.events) / Double(max(1, outcome.operations.ok))
  }

  private static func retries(in outcome: Outcome) -> Int {
    outcome.marks.filter { $0.name.contains(/timeout|timed-out|retr|repeated|election-started/) }
      .reduce(0) { $0 + $1.count }
  }

  @Test(arguments: ["raft/steady", "queue-broker/steady"])
  func `a system works alike on links of 100 ms`(name: String) throws {
    try Self.compare(ScaledScenario("\(name)?phases.chaos=200ms&phases.quiet=1s"), delays: [100])
  }

  @Test func `every protocol is audited`() throws {
    let audited = try Self.references.map { reference in
      let name = try ScenarioSetting.split(reference).scenario
      return try OrreryCatalog.systems.system(of: Repository.scenario("\(name).json5")).name
    }
    let others = OrreryCatalog.systems.map(\.name).filter { !audited.contains($0) }
    #expect(others == ["maelstrom", "programs"])
  }
}

/// `ORRERY_SLOW_LINKS=zab,fencing/redlock` selects scenarios by prefix, and prints their overrides.
@Suite(.enabled(if: isAuditing)) struct SlowLinkAudits {
  private static let selection: [Substring]? =
    ProcessInfo.processInfo.environment["ORRERY_SLOW_LINKS"]?.split(separator: ",")

  static let references: [String] = SlowLinkTests.references.filter { reference in
    selection?.contains { reference.hasPrefix($0) } ?? true
  }

  @Test(arguments: references)
  func `a system works alike on links of 1, 20 and 100 ms`(reference: String) throws {
    let scenario = try ScaledScenario(reference)
    let delays: [Int64] = [20, 100]
    if Self.selection != nil {
      for delay in delays { print("orrery run '\(scenario.reference(delay: delay))' --seed 1") }
    }
    let plain = try scenario.unscaledRun(seed: 1).digest
    #expect(try scenario.run(delay: 1, seed: 1).digest == plain, "the listed defaults are in force")
    try SlowLinkTests.compare(scenario, delays: delays)
  }
}

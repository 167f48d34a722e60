import Catalog
import Exploration
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// `tombstone_lifetime` purges by age, as Cassandra's `gc_grace_seconds` does.
@Suite struct TombstoneLifetimeTests {
  /// n1 misses every delete for 600 ms; there are no hints to tell it later.
  private func outcome(lifetime: String, outage: Bool = true) throws -> Outcome {
    try Repository.run(
      "dynamo/defects/ll-tombstone-gc-resurrect",
      with: [
        "system.defects": "[]", "system.roles.server": "3", "clients.keys": "20",
        "system.options":
          "{versions: 'last-write-wins', hint_lifetime: '0s', tombstone_lifetime: '\(lifetime)'}",
        "network.loss": "0", "phases": "{chaos: '1s', quiet: '600ms'}",
        "faults": outage
          ? "{script: [{at: '300ms', for: '600ms', do: 'crash', node: 'n1'}]}" : "{}",
        "check": "{sometimes: ['deletion-forgotten']}",
      ]
    ).outcome
  }

  @Test func `a replica that is down for longer resurrects data, which is reported`() throws {
    let outcome = try outcome(lifetime: "100ms")
    #expect(outcome.finding == nil)
    #expect(outcome.losses.first?.contains("was undone") == true)
    #expect(try outcome.result(of: "no-resurrection").waiver == "tombstone_lifetime")
    #expect(try outcome.result(of: "linearizable").standing == .notPromised)
  }

  @Test func `a lifetime beyond the outage purges and loses nothing`() throws {
    let outcome = try outcome(lifetime: "800ms")
    #expect(outcome.finding == nil && outcome.losses.isEmpty)
    #expect(try outcome.result(of: "deletion-forgotten").status == .holds)
  }

  @Test(arguments: [("stragglers", "network.adversary"), ("lockstep", nil)] as [(String, String?)])
  func `an adversary that can outlast gc_grace waives no-resurrection`(
    adversary: String, waiver: String?
  ) throws {
    let settings: KeyValuePairs = [
      "network.adversary": adversary, "network.duplication": "0.01", "limits.events": "50",
    ]
    let outcome = try Repository.run("dynamo/old-hints", with: settings).outcome
    #expect(try outcome.result(of: "no-resurrection").waiver == waiver)
  }

  @Test func `zero purges at once`() throws {
    let outcome = try outcome(lifetime: "0s", outage: false)
    #expect(outcome.finding == nil)
    #expect(try outcome.result(of: "deletion-forgotten").status == .holds)
  }

  @Test(arguments: [
    ("{versions: 'last-write-wins', gc_grace: '1s', tombstone_lifetime: '1s'}", 0, "gc_grace"),
    ("{versions: 'last-write-wins', tombstone_lifetime: '1s'}", 1, "\"cas\""),
  ])
  func `it excludes gc_grace and compare-and-set`(options: String, cas: Int, word: String) {
    let error = #expect(throws: ScenarioError.self) {
      try Repository.run(
        "dynamo/defects/ll-tombstone-gc-resurrect",
        with: ["system.options": options, "clients.mix.cas": "\(cas)"])
    }
    #expect(error?.message.contains(word) == true && error?.message.contains("tombstone") == true)
  }
}

import Determinism
import ProtocolKit
import Scenarios
import Simulation
import Testing
import Text

/// `faults.preset`, and the faults that only real servers have, as a file says them.
@Suite struct FaultPresetTests {
  private func scenario(
    _ faults: String, roles: String = "app: 1, db: 1", options: String = "", rest: String = ""
  ) throws -> Scenario {
    let text = """
      { orrery: 1, name: "a", clients: { count: 1 }, faults: { \(faults) }, \(rest)
        system: { protocol: "programs", roles: { \(roles) }, options: { \(options) } } }
      """
    return try Scenario(SourceText(text, file: "a"))
  }

  private func plan(of scenario: Scenario, seed: UInt64) -> [FaultPlan.Entry] {
    scenario.profile.plan(
      for: scenario.cluster, within: scenario.world.chaos, by: Randomness(seed: seed),
      besides: scenario.script
    ).entries
  }

  private func entry(_ kind: FaultKind, in scenario: Scenario) -> FaultProfile.Entry? {
    scenario.profile.entries.first { $0.parameters.kind == kind }
  }

  @Test func `the preset alone draws each of its kinds, also for roles of one node`() throws {
    let scenario = try scenario(#"preset: "production""#)
    #expect(scenario.world.chaos == .seconds(60) && scenario.profile.isSwarm)
    let entries = (UInt64(1)...20).flatMap { plan(of: scenario, seed: $0) }
    #expect(
      Set(entries.map(\.fault.kind)) == [
        .cut, .crash, .pause, .gracefulStop, .processKill, .connectionReset,
        .connectionDrop, .lostReply, .dnsFailure, .throttle,
      ])
    // Power losses wait for unsynced data, so only a run places them.
    #expect(entry(.powerLoss, in: scenario) != nil && scenario.profile.placesFaults)
    #expect(entries.contains { $0.fault.kind == .cut && $0.lasts > .seconds(30) })
  }

  @Test func `roles decide about deployments and failovers`() throws {
    let preset = #"preset: "production""#
    let replicated = try scenario(
      preset, roles: "app: 3, db: 3", options: #"hostnames: { main: { nodes: "db" } }"#)
    #expect(
      entry(.rollingRestart, in: replicated) != nil && replicated.profile.maxDown == .minority)
    #expect(entry(.nameMove, in: replicated)?.victims == replicated.cluster.nodes(of: "db"))
    let upgraded = try scenario(preset, options: #"programs: { db: { upgrade: ["new"] } }"#)
    #expect(entry(.rollingUpgrade, in: upgraded) != nil && entry(.nameMove, in: upgraded) == nil)
  }

  @Test func `keys beside the preset override it`() throws {
    let scenario = try scenario(
      #"preset: "production", swarm: false, victims: "db", pause: false, crash: { every: "2s" }"#,
      rest: #"phases: { chaos: "30s" },"#)
    let crash = try #require(entry(.crash, in: scenario))
    #expect(crash.rhythm.every == .seconds(2) && crash.rhythm.shortest == .milliseconds(500))
    #expect(entry(.pause, in: scenario) == nil && !scenario.profile.isSwarm)
    #expect(scenario.profile.entries.allSatisfy { $0.victims == scenario.cluster.nodes(of: "db") })
  }

  @Test(arguments: UInt64(1)...5)
  func `a seed of the preset is written down as the same faults`(seed: UInt64) throws {
    let scenario = try scenario(
      #"preset: "production", command: { every: "9s", command: ["kill", "-HUP", "1"] }"#,
      roles: "app: 3, db: 1", options: #"hostnames: { main: { nodes: "app" } }"#)
    let draft = try scenario.draft(for: seed, placed: [])
    let written = try Scenario(SourceText(draft.text, file: "b"))
    #expect(written.profile.entries.isEmpty && !written.script.entries.isEmpty)
    #expect(written.script.entries == plan(of: scenario, seed: seed))
  }

  @Test func `a graceful rolling restart leaves each server its grace period`() throws {
    let scenario = try scenario(
      #"script: [{ at: "1s", for: "1s", do: "rolling-restart", grace: "5s", gap: "1s" }]"#,
      rest: #"phases: { chaos: "30s", quiet: "1s" },"#)
    #expect(scenario.script.entries.map { $0.begins - .start } == [.seconds(1), .seconds(7)])
  }

  @Test func `a group names the leader beside other nodes`() throws {
    let cut = #"{ at: "1s", for: "1s", do: "partition", group: ["client", "leader"] }"#
    let scenario = try scenario(
      "script: [\(cut)]", roles: "db: 3", rest: #"phases: { chaos: "3s", quiet: "1s" },"#)
    // Until it begins, the fault is that of the first candidate.
    let fault = try #require(scenario.script.entries.first?.fault)
    #expect(fault.isAtLeader && fault.obstructs(from: NodeID(0), to: NodeID(1)))
    #expect(fault.obstructs(from: NodeID(3), to: NodeID(1)))
    #expect(!fault.obstructs(from: NodeID(3), to: NodeID(0)))
  }

  @Test(arguments: [
    (#"preset: "prod""#, "production"),
    (#"preset: "production", command: { every: "1s", command: [] }"#, "must not be empty"),
    (#"preset: "production", throttle: { bytes_per_second: 0 }"#, "bytes_per_second"),
  ])
  func `a mistake is named`(faults: String, words: String) {
    let error = #expect(throws: ScenarioError.self) { try scenario(faults) }
    let text: String = "\(error?.message ?? "") \(error?.hint ?? "")"
    #expect(text.firstRange(of: words) != nil)
  }
}

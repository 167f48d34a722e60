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

  @Test func `a run places the kinds of the preset, but not one with its own rate`() throws {
    let scenario = try scenario(
      #"preset: "production", crash: { every: "5s" }, pause: { victims: "db" }"#)
    #expect(scenario.world.chaos == .seconds(60) && scenario.profile.isSwarm)
    let entries = (UInt64(1)...20).flatMap { plan(of: scenario, seed: $0) }
    #expect(Set(entries.map(\.fault.kind)) == [.crash])
    #expect(scenario.profile.kindsOfNemesis?.contains(.pause) == true)
  }

  @Test func `the keys of a file choose one nemesis`() throws {
    let nemesis = { (faults: String) in try scenario(faults).profile.nemesis }
    let loss = #""power-loss": { every: "1s", lasts: ["1s", "2s"] }, max_down: 1"#
    #expect(try nemesis("") == .random)
    #expect(try nemesis(loss) == .waitingPowerLosses)
    #expect(try nemesis(loss + #", nemesis: "scripted""#) == .scripted)
    #expect(try nemesis(#"preset: "production", nemesis: "adaptive""#) == .adaptive)
    let adversarial = try scenario(#"preset: "adversarial", nemesis: "adaptive""#).profile
    #expect(adversarial.nemesis == .adversarial(kinds: adversarial.entries.map(\.parameters.kind)))
    let production = try scenario(#"preset: "production", nemesis: "random""#).profile
    #expect(production.nemesis == .production(kinds: production.entries.map(\.parameters.kind)))
  }

  @Test func `only an outage lengthens the chaos phase, unless the file gives that`() throws {
    let open = try scenario(#"preset: "production""#)
    let given = try scenario(#"preset: "production""#, rest: #"phases: { chaos: "60s" },"#)
    let runs = try (UInt64(1)...30).map { try (open.varied(for: $0), given.varied(for: $0)) }
    #expect(Set(runs.map(\.0.profile.mix)) == [.dependencies, .restarts, .outage, .any])
    #expect(runs.allSatisfy { ($0.0.world.chaos > .seconds(200)) == ($0.0.profile.mix == .outage) })
    #expect(runs.allSatisfy { $0.1.world.chaos == .seconds(60) })
  }

  @Test func `a job is no victim, and does not lower max_down`() throws {
    let scenario = try scenario(
      #"preset: "production""#, roles: "db: 5, job: 1",
      options: "programs: { job: { ready: { exit: true } } }")
    #expect(scenario.profile.maxDown == .minority)
    #expect(!scenario.profile.entries.contains { $0.victims.contains(NodeID(5)) })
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
      #"preset: "production", swarm: false, command: { every: "9s", command: ["kill", "-HUP", "1"] }"#,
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
    (#"preset: "adversarial", nemesis: "random""#, "remove nemesis"),
    (#"preset: "adversarial", mix: "outage""#, "remove mix"),
    (#"preset: "production", command: { every: "1s", command: [] }"#, "must not be empty"),
    (#"preset: "production", throttle: { bytes_per_second: 0 }"#, "bytes_per_second"),
  ])
  func `a mistake is named`(faults: String, words: String) {
    let error = #expect(throws: ScenarioError.self) { try scenario(faults) }
    let text: String = "\(error?.message ?? "") \(error?.hint ?? "")"
    #expect(text.firstRange(of: words) != nil)
  }
}

import Catalog
import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// `faults.stress`, and faults that are aimed at steps which every protocol takes.
@Suite struct StressTests {
  private func scenario(_ faults: String, network: String = "") throws -> Scenario {
    let text = """
      { orrery: 1, name: "a", summary: "A.", system: { protocol: "raft", roles: { server: 3 } },
        clients: { workload: "key-value", count: 2 }, network: { \(network) }, faults: { \(faults) },
        phases: { chaos: "1s", quiet: "10ms" }, check: { eventually: [] } }
      """
    return try Scenario(SourceText(text, file: "a.json5"))
  }

  private func run(_ scenario: Scenario, seed: UInt64 = 1) throws -> RunRecord {
    try OrreryCatalog.systems.experiment(for: scenario).run(seed: seed, recording: .events)
  }

  @Test func `in lockstep the clocks agree, and no drift is owed`() throws {
    let (usual, lockstep) = try (experiment(with: "none"), experiment(with: "lockstep"))
    let worlds = [usual, lockstep].map { $0.run(seed: 1).world }
    #expect(worlds.map { $0.driftMost > 0 } == [true, false])
    #expect(worlds.map { $0.wallOffsetMost > .zero } == [true, false])
    #expect([usual, lockstep].map { $0.owedEvidence.contains("timers-shifted") } == [true, false])
  }

  private func experiment(with adversary: String) throws -> Experiment {
    let settings = [ScenarioSetting(name: "network.adversary", text: adversary), .events(1)]
    return try OrreryCatalog.systems.experiment(
      for: Repository.scenario("raft/swarm.json5", settings: settings))
  }

  private let rare = #"{ every: "1000s", lasts: ["1ms", "2ms"] }"#
  private let links = #"loss: 0.001, duplication: 0.001, reordering: 0.001, hold_back: "1ms""#

  @Test(arguments: [
    ("heavy-loss", "messages-lost", 30), ("heavy-duplication", "messages-duplicated", 200),
    ("short-hold-back", "messages-overtaken", 10), ("long-hold-back", "messages-overtaken", 10),
    ("restart-storm", "restarts", 5), ("slow-disk", "syncs-slowed", 1),
    ("crash-after-write", "aimed-crashes", 1), ("power-loss-after-sync", "power-losses", 1),
    ("power-loss-after-send", "power-losses", 1), ("power-loss-storm", "power-losses", 5),
    ("blackout", "power-losses", 2), ("pause-after-send", "aimed-pauses", 1),
    ("partition-storm", "links-cut", 40), ("long-partition", "messages-cut", 5),
  ])
  func `a stress hits far more often than the scenario's own faults`(
    stress: String, evidence: String, least: Int
  ) throws {
    let counts = try ["none", stress].map { name in
      let own = ["power-loss", "pause", "partition"].map { #""\#($0)": \#(rare)"# }
      let faults = #"stress: "\#(name)", "# + own.joined(separator: ", ")
      return try run(scenario(faults, network: links), seed: stress == "pause-after-send" ? 4 : 1)
        .outcome.faults.first { $0.name == evidence }?.count ?? 0
    }
    #expect(counts[0] < least && counts[1] >= least, "\(counts)")
  }

  @Test func `any draws only what the scenario has, and a setting fixes or frees it`() throws {
    let drawn = { (scenario: Scenario) in
      Set(try (UInt64(0)..<80).flatMap { try scenario.varied(for: $0).drawn })
    }
    let names =
      ["none", "heavy-loss", "restart-storm"]
      + ["write", "sync", "send"].map { "crash-after-\($0)" }
    let any = try scenario(#"stress: "any", crash: \#(rare)"#, network: "loss: 0.01")
    #expect(try drawn(any) == Set(names.map { "faults.stress=\($0)" }))
    let counts = try ["any", "heavy-loss"].map { name in
      try Repository.scenario(
        "raft/swarm.json5", settings: [ScenarioSetting(name: "faults.stress", text: name)]
      ).variations.count { $0.path == "faults.stress" }
    }
    #expect(counts == [1, 0])
    #expect(throws: ScenarioError.self) { try scenario(#"stress: "any""#) }
    #expect(throws: ScenarioError.self) { try scenario(#"stress: "heavy""#) }
  }

  @Test func `a named stress applies after the variations, and is no deprecated spelling`() throws {
    let named = try Repository.scenario(
      "raft/swarm.json5", settings: [ScenarioSetting(name: "faults.stress", text: "long-hold-back")]
    )
    #expect(named.deprecationWarning == nil)
    for seed in UInt64(1)...4 {
      let varied = try named.varied(for: seed)
      #expect(varied.world.links.reordering == Ratio(1, in: 10) && varied.isIntensified)
    }
  }

  @Test func `a slow sync does not outlast the quiet phase`() throws {
    let settings = [("faults.stress", "slow-disk"), ("disk.sync", "10ms"), ("phases.quiet", "2s")]
    let slow = try Repository.scenario(
      "raft/swarm.json5", settings: settings.map { ScenarioSetting(name: $0, text: $1) })
    let factors = try (UInt64(1)...30).flatMap {
      try slow.draft(for: $0).text.matches(of: /factor: (\d+)/).compactMap { Int($0.1) }
    }
    #expect(factors.max() == 5)
  }

  @Test(arguments: UInt64(1)...4)
  func `a stressed run is the same when it is written out`(seed: UInt64) throws {
    let stressed = try scenario(#"stress: "any", "power-loss": \#(rare)"#, network: links)
    let draft = try stressed.draft(for: seed).text
    #expect(!draft.contains("stress"))
    let plain = try Scenario(SourceText(draft, file: "b.json5"))
    #expect(try run(plain, seed: seed).outcome.digest == run(stressed, seed: seed).outcome.digest)
  }

  @Test(arguments: ["journal-write", "journal-sync", "message-send"])
  func `a crash follows the step that it is aimed at`(point: String) throws {
    let aim = #"do: "aimed-crash", after: "\#(point)", nodes: ["n1"], down: ["2s", "2s"]"#
    let events = try run(scenario(#"script: [{ at: "500ms", for: "400ms", \#(aim) }]"#))
      .recorder.events
    let crashes = events.filter { $0.kind == .aimedCrash }
    let crash = try #require(crashes.first)
    let cause = events[Int(crash.cause.number) - 1]
    #expect(crashes.count == 1 && crash.node == NodeID(0) && cause.node == NodeID(0))
    #expect(cause.instant == crash.instant && cause.instant >= .start + .milliseconds(500))
    switch point {
    case "journal-sync": #expect(cause.kind == .journalSynced)
    case "message-send": #expect(events.contains { $0.cause == cause.id && $0.kind == .deliver })
    default: #expect(cause.kind == .deliver)
    }
  }
}

import Catalog
import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// `faults.nemesis: "adaptive"` and `faults.restart_all`.
@Suite struct NemesisTests {
  private static let rare = #"every: "1000s", lasts: ["5ms", "6ms"]"#
  private static let everything = faults("partition", "clog", "crash", "power-loss", "pause")

  private static func faults(_ kinds: String..., with keys: String = "") -> String {
    kinds.map { #""\#($0)": { \#(rare), \#(keys) }"# }.joined(separator: ", ")
  }

  private func scenario(
    _ faults: String, nemesis: String = "adaptive", servers: Int = 3, timeout: Int = 40,
    system: String = "", more: String = ""
  ) throws -> Scenario {
    let text = """
      { orrery: 1, name: "a", summary: "A.", \(more)
        system: { protocol: "raft", roles: { server: \(servers) }, \(system)
          options: { election_timeout: "\(timeout)ms", heartbeat: "\(timeout / 3)ms" } },
        clients: { workload: "key-value", count: 2, keys: 1, timeout: "\(timeout)ms",
          think: ["1ms", "\(timeout / 2)ms"] },
        faults: { nemesis: "\(nemesis)", \(faults) },
        phases: { chaos: "\(timeout * 20)ms", quiet: "\(timeout * 2)ms" },
        check: { always: ["linearizable"], eventually: [] } }
      """
    return try Scenario(SourceText(text, file: "a.json5"))
  }

  private func plans(_ scenario: Scenario, seeds: UInt64 = 6) throws -> [[FaultPlan.Entry]] {
    let experiment = try OrreryCatalog.systems.experiment(for: scenario)
    return (1...seeds).map { experiment.run(seed: $0).plan.entries }
  }

  private func mostDown(in plan: [FaultPlan.Entry]) -> Int {
    let downs = plan.filter(\.fault.isDowntime)
    return downs.map { one in
      let others = downs.filter { $0.begins <= one.begins && one.begins <= $0.begins + $0.lasts }
      return Set(others.flatMap(\.fault.victims)).count
    }.max() ?? 0
  }

  /// The aimed pauses leave backlogs at several nodes when the faults heal.
  @Test(arguments: UInt64(1)...8)
  func `its faults as a script give the same run and the same log`(seed: UInt64) throws {
    let pauses = """
      "aimed-pause": { first: "1ms", every: "1000s", lasts: ["1s", "1s"], after: "message-send",
        probability: 0.01, pause: ["10ms", "300ms"] }
      """
    let live = try scenario("restart_all: true, \(Self.everything), \(pauses)")
    let experiment = try OrreryCatalog.systems.experiment(for: live)
    let placed = try #require(experiment.simulation?(seed).placedFaults(seed: seed))
    let text = try live.draft(for: seed, placed: placed).text
    let script = try OrreryCatalog.systems.experiment(for: Scenario(SourceText(text, file: "b")))
    let records = [experiment, script].map { $0.run(seed: seed, recording: .events) }
    #expect(!placed.isEmpty && !text.contains("adaptive"))
    #expect(records[0].outcome.digest == records[1].outcome.digest)
    #expect(records[0].recorder.events.map(\.text) == records[1].recorder.events.map(\.text))
  }

  @Test func `a run without one of its faults keeps the others`() throws {
    let experiment = try OrreryCatalog.systems.experiment(for: scenario(Self.everything))
    let (whole, less) = (
      experiment.run(seed: 1), experiment.run(seed: 1, without: .init(faults: [0]))
    )
    #expect(less.plan.entries == whole.plan.entries && less.plan.omitted == [0])
    #expect(less.outcome.digest != whole.outcome.digest)
  }

  @Test func `it uses only the kinds, victims and shapes of the scenario`() throws {
    let faults = [
      Self.faults("crash", with: #"victims: ["n2"]"#),
      Self.faults("partition", with: #"among: ["n1", "n2", "n3"], shapes: ["one-way"]"#),
    ]
    let all = try plans(scenario(faults.joined(separator: ", "), servers: 4)).joined().map(\.fault)
    #expect(Set(all.map(\.kind)) == [.crash, .cut])
    #expect(Set(all.flatMap(\.victims)) == [NodeID(1)])
    #expect(Set(all.compactMap { $0.as(CutFault.self)?.shape }) == [.oneWay])
  }

  @Test(arguments: [("max_down: 1", 1), ("max_down: 2", 2), ("restart_all: true", 5)])
  func `it takes down as many servers as it may`(budget: String, most: Int) throws {
    let faults = "\(budget), \(Self.faults("partition", "power-loss"))"
    #expect(try plans(scenario(faults, servers: 5)).map(mostDown).max() == most)
  }

  @Test func `it stays within what the system assumes`() throws {
    let assumes = #"assumes: { max_down: 1, faults: ["partition", "crash"] },"#
    let plans = try plans(scenario("max_down: 3, \(Self.everything)", more: assumes))
    #expect(Set(plans.joined().map(\.fault.kind)) == [.cut, .crash])
    #expect(plans.map(mostDown).max() == 1)
  }

  @Test func `its partitions last longer where the timers are longer`() throws {
    let medians = try [40, 4_000].map { timeout in
      let all = try plans(scenario(Self.faults("partition"), timeout: timeout)).joined()
      return all.map(\.lasts).sorted()[all.count / 2]
    }
    #expect(medians[1] > medians[0] * 20, "\(medians)")
  }

  @Test func `without a nemesis, some runs end their chaos phase with every server down`() throws {
    let faults = "restart_all: true, \(Self.faults("crash"))"
    let plans = try plans(scenario(faults, nemesis: "random"))
    #expect(Set(plans.map(\.count)) == [0, 3])
    #expect(plans.joined().allSatisfy { $0.begins + $0.lasts == .start + .milliseconds(800) })
  }

  @Test func `clients see an acknowledgement that came before its fsync`() throws {
    let faults = "restart_all: true, \(Self.faults("partition", "power-loss"))"
    let failures = try [#"defects: ["raft-ack-before-fsync"],"#, ""].map { defects in
      let experiment = try OrreryCatalog.systems.experiment(for: scenario(faults, system: defects))
      return (UInt64(1)...30).count { experiment.run(seed: $0).outcome.finding != nil }
    }
    #expect(failures[0] > 0 && failures[1] == 0, "\(failures)")
  }

  @Test func `a restart of all stays within what the system assumes`() throws {
    let faults = "restart_all: true, \(Self.faults("crash", "power-loss"))"
    let error = #expect(throws: ScenarioError.self) {
      try scenario(faults, nemesis: "random", more: "assumes: { max_down: 1 },")
    }
    #expect(error?.message.contains("more servers than the system assumes") == true)
    let assumes = #"assumes: { max_down: 3, faults: ["crash"] },"#
    let plans = try plans(scenario(faults, nemesis: "random", more: assumes))
    #expect(Set(plans.joined().map(\.fault.kind)) == [.crash])
  }

  @Test func `there is no restart of all without a chaos phase`() throws {
    let scenario = try scenario("restart_all: true, \(Self.faults("crash"))", nemesis: "random")
    for seed in UInt64(1)...6 {
      let plan = scenario.profile.plan(
        for: scenario.cluster, within: .zero, by: Randomness(seed: seed))
      #expect(plan.entries.isEmpty)
    }
  }

  @Test(arguments: ["random", "adaptive"])
  func `a power loss of clients does not hide a crash of servers`(nemesis: String) throws {
    let clients = Self.faults("power-loss", with: #"victims: "client""#)
    let faults = "restart_all: true, \(Self.faults("crash")), \(clients)"
    let all = try plans(scenario(faults, nemesis: nemesis)).joined()
    #expect(Set(all.map(\.fault.kind)) == [.crash])
  }

  @Test func `servers that restart all at once are not called exempt`() throws {
    let obstacles = try [false, true].map { restartsAll in
      let faults = "restart_all: \(restartsAll), \(Self.faults("crash"))"
      let scenario = try scenario(faults, nemesis: "random", servers: 2)
      return scenario.profile.obstacle(
        to: scenario.profile.entries[0], at: scenario.cluster.roles[0], in: scenario.cluster)
    }
    #expect(obstacles == [.maxDown, nil])
  }

  @Test func `faults of whole domains stay random`() throws {
    let often = #"every: "200ms", lasts: ["5ms", "6ms"]"#
    let faults = """
      domains: [["n1", "n2"]], \(Self.faults("pause")),
      crash: { \(often), scope: "domain" }, partition: { \(often), shapes: ["zone"] }
      """
    let all = try plans(scenario(faults, servers: 5)).joined().map(\.fault)
    #expect(Set(all.filter(\.isDowntime).flatMap(\.victims)) == [NodeID(0), NodeID(1)])
    #expect(Set(all.compactMap { $0.as(CutFault.self)?.shape }) == [.zone])
  }

  @Test func `a split leaves no server on both sides`() throws {
    let faults = Self.faults("partition", with: #"among: ["n1", "n2", "n3"], shapes: ["split"]"#)
    let cuts = try plans(scenario(faults, servers: 5)).joined()
      .compactMap { $0.fault.as(CutFault.self) }
    #expect(!cuts.isEmpty)
    #expect(cuts.allSatisfy { Set($0.group + $0.others).isSuperset(of: [NodeID(3), NodeID(4)]) })
  }

  @Test(arguments: [
    ("adaptive", "", "no fault to place"), ("random", "restart_all: true", "no fault to restart"),
    ("adaptive", faults("crash", with: #"victims: "client""#), "no fault to place"),
  ])
  func `a key that could do nothing is refused`(nemesis: String, faults: String, words: String) {
    let error = #expect(throws: ScenarioError.self) { try scenario(faults, nemesis: nemesis) }
    #expect(error?.message.contains(words) == true)
  }
}

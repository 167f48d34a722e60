import Catalog
import Determinism
import Exploration
import Histories
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import TestKit
import Testing
import Text

/// A bundled scenario as a reference with overrides loads it.
struct Design {
  let scenario: Scenario
  let system: System
  let experiment: Experiment

  init(_ reference: String) throws {
    let (name, overrides) = try ScenarioSetting.split(reference)
    let source = SourceText(try Repository.text("Scenarios/\(name).json5"), file: name)
    let system = try OrreryCatalog.systems.system(of: Scenario(source))
    let read = try ScenarioReader(source, overrides: overrides, of: system).read()
    (scenario, self.system, experiment) = (read.scenario, system, read.experiment)
  }

  func catalog() throws -> FaultCatalog { try FaultCatalog(of: scenario, in: system) }

  func faults() throws -> [DesignFault] { FaultCatalog.faults(of: [try catalog()]) }

  func script(of seed: UInt64) throws -> [FaultPlan.Entry] {
    try system.variants(of: scenario).scenario(for: seed).script.entries
  }

  /// The faults as they hit, and the node that led just before the first.
  func hits(in seed: UInt64) throws -> (faults: [Fault], leader: NodeID?) {
    let first = try #require(script(of: seed).map(\.begins).min())
    let simulation = try #require(experiment.simulation?(seed))
    var world = simulation.world(seed: seed, recording: .none)
    try world.run(until: first)
    let leader = world.leadingNode(among: scenario.cluster.groups[0].nodes)
    try world.run(until: .start + scenario.world.chaos)
    return (world.plan.happening.map(\.entry.fault), leader)
  }
}

/// Which faults a scenario has, and what their names mean.
@Suite struct DesignFaultTests {
  @Test func `a replicated database has faults by role, leader and link`() throws {
    let faults = try Design("replication/steady").faults()
    let stems = Set(faults.map(\.stem))
    #expect(
      stems.isSuperset(of: [
        "crash-leader", "pause-leader", "power-loss-leader", "slow-disk-leader", "cut-followers",
        "crash-follower", "crash-all-server", "cut-leader-to-follower", "cut-follower-to-leader",
        "cut-leader-from-cluster", "cut-leader-from-all-coordinator", "crash-coordinator-leader",
        "crash-most-coordinator", "cut-all-server-from-all-coordinator", "cut-all-client",
      ]))
    #expect((35...50).contains(faults.count) && Set(faults.map(\.name)).count == faults.count)
    // The scenario lets no fault hit a client, and has no zones.
    #expect(!stems.contains("crash-one-client") && !stems.contains { $0.hasSuffix("zone") })
  }

  @Test func `the lengths lie on both sides of the configured timeouts`() throws {
    let design = try Design(
      "replication/steady?lease=3s&patience=1s&chaos=30s&think=['200ms','900ms']")
    let crashes = try design.faults().filter { $0.stem == "crash-leader" }
    #expect(
      crashes.map(\.name) == ["30ms", "300ms", "2s", "9s"].map { "crash-leader-" + $0 })
    #expect(crashes.last?.label == "the leader crashes, 9 s")
  }

  @Test func `several settings share one list, which outlasts the longest timeout`() throws {
    let catalogs = try ["400ms", "800ms"].map {
      try Design("replication/steady?lease=\($0)").catalog()
    }
    let names = FaultCatalog.faults(of: catalogs).map(\.name)
    #expect(names.contains("crash-leader-2400ms") && !names.contains("crash-leader-1200ms"))
    #expect(names.allSatisfy(catalogs[0].allows))
  }

  @Test func `a system without a leader or a clock has no such faults`() throws {
    let leaderless = try Design("dynamo/steady").faults().map(\.stem)
    #expect(leaderless.contains("crash-one-server") && leaderless.contains("cut-most-server"))
    #expect(!leaderless.contains { $0.contains("leader") || $0.contains("follower") })
    // Last-write-wins reads wall clocks, and Raft reads none.
    #expect(leaderless.contains("clock-ahead-one-server"))
    #expect(try !Design("raft/steady").faults().contains { $0.kind.scripted == .clockStep })
  }

  @Test func `the list does not grow with the number of nodes`() throws {
    let stems = try [5, 15].map { count in
      try Design("raft/steady?system.roles.server=\(count)").faults().map(\.stem)
    }
    #expect(stems[0] == stems[1])
  }

  @Test func `only nodes with a capacity get a load spike`() throws {
    #expect(try !Design("raft/steady").faults().contains { $0.kind == .loadSpike })
    let spike = try #require(Design("raft/load-spikes").faults().first { $0.kind == .loadSpike })
    #expect(spike.name == "load-spike-\(DurationText.format(spike.length))")
    let design = try Design("raft/load-spikes?fault=\(spike.name)")
    #expect(try design.script(of: 1).map(\.fault.kind) == [.loadSpike])
  }

  @Test func `nothing is listed beyond what the scenario assumes`() throws {
    let stems = try Design("raft/steady?assumes={faults: ['crash']}").faults().map(\.stem)
    #expect(Set(stems) == ["crash-leader", "crash-follower"])
  }

  @Test func `a role that is no victim is only cut off`() throws {
    let own = "{victims: 'server', crash: {every: '1s', lasts: ['1ms', '9ms']}}"
    let faults = try Design("replication/steady?faults=\(own)").faults()
    #expect(Set(faults.filter { $0.target.role == "coordinator" }.map(\.kind)) == [.cut])
  }

  @Test(arguments: ["zones=3", "faults={domains: [['n1', 'n4'], ['n2', 'n5'], ['n3', 'n6']]}"])
  func `the leader's zone and another one fail`(zones: String) throws {
    let stems = try Design("replication/steady?\(zones)").faults().map(\.stem)
    for (zone, holdsLeader) in [("leader-zone", true), ("other-zone", false)] {
      #expect(stems.contains("power-loss-\(zone)") && stems.contains("cut-\(zone)"))
      let (faults, leader) = try Design(
        "replication/steady?\(zones)&fault=power-loss-\(zone)-300ms"
      )
      .hits(in: 1)
      let victims = faults.flatMap(\.victims).sorted()
      #expect(victims.count == 2 && victims[1].index == victims[0].index + 3)
      #expect(victims.contains(try #require(leader)) == holdsLeader)
    }
  }

  @Test(arguments: UInt64(1)...3)
  func `followers and links are found by the leader of the moment`(seed: UInt64) throws {
    let all = try Design("raft/steady?fault=crash-followers-200ms").hits(in: seed)
    #expect(Set(all.faults.flatMap(\.victims) + [try #require(all.leader)]).count == 3)
    #expect(all.faults.count == 2)
    let link = try Design("raft/steady?fault=cut-follower-to-leader-200ms").hits(in: seed)
    let cut = try #require(link.faults.first?.as(CutFault.self))
    #expect(
      cut.shape == .oneWay && cut.others.map(Optional.some) == [link.leader] && cut.group.count == 1
    )
    let fromClients = try Design("raft/steady?fault=cut-all-client-to-leader-200ms").hits(in: seed)
    #expect(fromClients.faults.first?.as(CutFault.self)?.others.first == fromClients.leader)
  }

  @Test func `the override replaces the faults and all that was about them`() throws {
    let calm = try Design("raft/swarm?fault=none")
    #expect(calm.scenario.name == "raft/swarm?fault=none" && calm.scenario.checks.goals.isEmpty)
    #expect(calm.scenario.profile.entries.isEmpty)
    for seed in UInt64(1)...3 { #expect(try calm.script(of: seed).isEmpty) }
    #expect(try Design("raft/defects/raft-lost-votedfor?fault=none").scenario.expectation == .clean)
    // What a scenario without faults forbids is about calm.
    #expect(try Design("raft/steady?fault=crash-leader-1s").scenario.checks.forbidden.isEmpty)
    #expect(try Design("raft/steady?fault=none").scenario.checks.forbidden.count == 2)
    #expect(try Design("raft/steady?fault=none&quiet=7s").scenario.world.quiet == .seconds(7))
  }

  @Test func `clients are busy before, during and after the fault`() throws {
    let design = try Design("viewstamped/steady?think=['2ms','6ms']&fault=crash-follower-1s")
    let crash = try #require(design.script(of: 1).last)
    let times = design.experiment.run(seed: 1).history.operations.compactMap(\.completionTime)
    #expect(
      times.contains { $0 < crash.begins } && times.contains { $0 > crash.begins + crash.lasts })
  }

  @Test func `each seed has its own start, and a capsule has the script of its seed`() throws {
    let design = try Design("raft/steady?fault=crash-leader-300ms")
    let starts = try (UInt64(1)...8).map { try design.script(of: $0).last?.begins }
    #expect(Set(starts).count == 8)
    for seed in UInt64(1)...4 {
      let draft = try design.system.variants(of: design.scenario).scenario(for: seed).draft(
        for: seed)
      let again = try design.system.experiment(for: Scenario(SourceText(draft.text, file: "c")))
      #expect(
        again.run(seed: seed).outcome.digest == design.experiment.run(seed: seed).outcome.digest)
    }
  }

  @Test(arguments: [("async", true), ("quorum", false)])
  func `a crash in a commit loses the write where the design allows it`(
    acknowledge: String, loses: Bool
  ) throws {
    let design = try Design(
      "replication/steady?acknowledge=\(acknowledge)&think=['50ms','90ms']&fault=crash-leader-900ms"
    )
    let outcomes = (UInt64(1)...12).lazy.map { design.experiment.run(seed: $0).outcome }
    #expect(outcomes.contains { !$0.losses.isEmpty || $0.finding != nil } == loses)
  }

  @Test func `a pair overlaps, and the leader goes down last`() throws {
    let design = try Design("raft/steady?fault=crash-leader-400ms+cut-followers-400ms")
    let script = try design.script(of: 1)
    #expect(script.map(\.fault.kind) == [.cut, .crash])
    #expect(
      script[0].begins < script[1].begins && script[1].begins < script[0].begins + script[0].lasts)
    #expect(try design.hits(in: 1).faults.count == 2)
  }

  @Test(arguments: [
    ("crash-laeder-90s", "did you mean \"crash-leader-90s\"?"), ("non", "did you mean \"none\"?"),
    ("crash-leader-1s+pase-follower-2s", "did you mean \"pause-follower-2s\"?"),
    ("cut-followers", "add a length, as in cut-followers-"), ("crash-leader-0s", "1us to"),
    ("crash-leader-1s+power-loss-leader-1s", "either fault takes down the leader"),
    ("cut-leader-1s+cut-leader-2s+cut-leader-3s", "at most two"),
  ])
  func `a wrong name gets advice`(name: String, advice: String) {
    let error = #expect(throws: ScenarioError.self) { try Design("raft/steady?fault=\(name)") }
    #expect(error?.render().contains(advice) == true)
  }
}

extension Design {
  /// One clean scenario of each family; no failure detector is accurate under a partition.
  static let ofFamilies: [String] =
    [
      "batch", "commit", "derived-data", "dynamo", "end-to-end", "event-sourcing", "ledgers",
      "log-broker", "multi-leader", "multi-paxos", "page-views", "pbft", "percolator",
      "queue-broker", "raft", "replication", "saga", "sharding",
      "storage-engine", "streams", "transactions", "viewstamped", "zab",
    ].map { "\($0)/steady" }
    + [
      "membership/steady?strong_accuracy=false", "fencing/leader-election",
      "fencing/plans-swarm?varies={}&extremes=false",
      // At their usual pace the clients have made all their changes before a fault begins.
      #"schema-evolution/steady?clients.think=["200ms","400ms"]"#,
    ]

  /// A short cut between roles that seldom talk meets a message in about one seed of twenty.
  private static let mostSeeds: UInt64 = 100

  /// Runs every so many of the faults of a scenario; a short one may fall between two messages, and gets more seeds.
  static func expectHarmlessHits(of reference: String, every step: Int) throws {
    let faults = try Design(reference).faults()
    #expect(faults.count >= 8)
    for place in stride(from: faults.count - 1, through: 0, by: -step) {
      let fault = faults[place]
      let design = try Design(
        "\(reference)\(reference.contains("?") ? "&" : "?")fault=\(fault.name)")
      let hasHit = (1...mostSeeds).contains { seed in
        let outcome = design.experiment.run(seed: seed).outcome
        #expect(outcome.finding == nil, "\(design.scenario.name)@\(seed)")
        return outcome.faults.contains { $0.name == fault.kind.scripted.evidence && $0.count > 0 }
      }
      #expect(hasHit, "\(design.scenario.name) hits nothing")
    }
  }
}

/// The listed faults happen, and break no promise; `DesignFaultAudits` runs all those of every family.
@Suite struct DesignFaultFamilyTests {
  @Test(arguments: ["raft/steady", "replication/steady", "commit/steady", "dynamo/steady"])
  func `a sample of the faults hits, and the system keeps its promises`(reference: String) throws {
    try Design.expectHarmlessHits(of: reference, every: reference == "raft/steady" ? 1 : 40)
  }
}

@Suite(.enabled(if: isAuditing)) struct DesignFaultAudits {
  @Test(arguments: Design.ofFamilies)
  func `every fault hits, and the system keeps its promises`(reference: String) throws {
    try Design.expectHarmlessHits(of: reference, every: 1)
  }
}

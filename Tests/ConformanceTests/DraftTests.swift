import Catalog
import Determinism
import Exploration
import Scenarios
import Simulation
import SystemKit
import TestKit
import Testing
import Text

/// A run written down as a scenario of its own is the same run.
enum Drafts {
  static func digests(of path: String, seed: UInt64, events: Int = 4_000) throws -> [UInt64] {
    let scenario = try Repository.scenario(path, settings: [.events(events)])
    let variants = try OrreryCatalog.systems.system(of: scenario).variants(of: scenario)
    let text = try variants.scenario(for: seed).draft(for: seed).text
    let again = try Scenario(SourceText(text, file: path))
    return try [scenario, again].map { scenario in
      try OrreryCatalog.systems.experiment(for: scenario).run(seed: seed).outcome.digest.value
    }
  }

  /// The faults of a seed and those of its draft, including any that a short run never reaches.
  static func plans(of path: String, seed: UInt64) throws -> [FaultPlan] {
    let scenario = try Repository.scenario(path)
    let varied = try OrreryCatalog.systems.system(of: scenario).variants(of: scenario)
      .scenario(for: seed)
    let plan = varied.profile.plan(
      for: varied.cluster, within: varied.world.chaos, by: Randomness(seed: seed),
      besides: varied.script)
    return [plan, try Scenario(SourceText(varied.draft(for: seed).text, file: path)).script]
  }
}

@Suite struct DraftTests {
  @Test(arguments: ["raft/swarm.json5", "raft/corrupt-disks.json5", "raft/membership-script.json5"])
  func `a seed written down runs the same, event by event`(path: String) throws {
    let digests = try Drafts.digests(of: path, seed: 1)
    #expect(digests[0] == digests[1])
  }

  @Test(arguments: ["raft/leader-fails.json5", "viewstamped/lost-disk.json5"])
  func `a fault at the leader stays aimed at it`(path: String) throws {
    let plans = try Drafts.plans(of: path, seed: 1)
    #expect(plans[0].entries.contains { $0.fault.isAtLeader })
    #expect(plans[0] == plans[1])
  }

  @Test func `nothing is left to draw before the run`() throws {
    let draft = try Repository.scenario("raft/swarm.json5").draft(for: 7)
    let scenario = try Scenario(SourceText(draft.text, file: "draft"))
    #expect(scenario.variations.isEmpty)
    #expect(scenario.profile.entries.isEmpty)
    #expect(!scenario.script.entries.isEmpty)
  }
}

@Suite(.enabled(if: isAuditing)) struct DraftAudits {
  /// Every ninth, which is some of every system: most of the time goes into reading scenarios.
  private static let sample = Repository.files(in: "Scenarios", suffix: ".json5").enumerated()
    .filter { $0.offset % 9 == 0 }.map(\.element)

  @Test(arguments: sample)
  func `scenarios of every system can be written down`(path: String) throws {
    let digests = try Drafts.digests(of: path, seed: 11, events: 1_000)
    #expect(digests[0] == digests[1])
  }
}

import Catalog
import SystemKit
import Exploration
import Scenarios
import Simulation
import TestKit
import Testing
import Traces

/// Every file in `traces/` is a test: the run repeats bit for bit and shows what is expected of it.
enum GoldenRuns {
  static let paths = Repository.files(in: "traces", suffix: ".trace")

  /// Whether the scenario expects a finding; so does one that cannot be read, whose test then fails.
  static func expectsFinding(_ path: String) -> Bool {
    guard let golden = try? GoldenTrace(try Repository.text("traces/\(path)"), file: path),
      let scenario = try? Repository.scenario("\(golden.scenario).json5"),
      case .clean = scenario.expectation
    else { return true }
    return false
  }

  static func expectRepeated(_ path: String) throws {
    let golden = try GoldenTrace(try Repository.text("traces/\(path)"), file: path)
    let scenario = try Repository.scenario("\(golden.scenario).json5")
    let record = try OrreryCatalog.systems.experiment(for: scenario)
      .run(seed: golden.seed, recording: .digests)
    let divergence = golden.firstDivergence(from: record.recorder.digests)
    #expect(
      divergence == nil,
      "orrery replay \(golden.scenario)@\(golden.seed) parts from \(path) at event \(divergence ?? 0)"
    )
    let finding = record.outcome.finding
    let isExpected =
      switch scenario.expectation {
      case .clean: finding == nil
      case .finding(let properties, _): finding.map { properties.contains($0.property) } ?? false
      }
    #expect(isExpected, "\(path) shows \(finding.debugDescription)")
  }
}

/// Those that expect a finding and a sixth of the others, in a debug build.
///
/// The gate repeats all in a release build, but does not look at which property they violate.
@Suite(.enabled(if: isAuditing)) struct GoldenRunAudits {
  @Test(
    arguments: GoldenRuns.paths.enumerated()
      .filter { $0.offset % 6 == 3 || GoldenRuns.expectsFinding($0.element) }.map(\.element))
  func `a golden run repeats bit for bit`(path: String) throws {
    try GoldenRuns.expectRepeated(path)
  }
}

/// A sixtieth of them, and what holds for all.
@Suite struct GoldenRunTests {
  @Test(arguments: GoldenRuns.paths.enumerated().filter { $0.offset % 60 == 0 }.map(\.element))
  func `a golden run repeats bit for bit`(path: String) throws {
    try GoldenRuns.expectRepeated(path)
  }

  @Test func `there is a golden run of every scenario`() throws {
    let golden = try GoldenRuns.paths.compactMap { path in
      try Repository.text("traces/\(path)").firstMatch(of: /scenario (\S+)/).map { String($0.1) }
    }
    for path in Repository.files(in: "Scenarios", suffix: ".json5") {
      let name = String(path.dropLast(".json5".count))
      #expect(golden.contains(name), "record one: orrery replay \(name)@1 --record")
    }
  }

  @Test func `running twice and recording more change nothing`() throws {
    let experiment = try Repository.experiment(named: "raft/swarm")
    let plain = experiment.run(seed: 1).outcome
    let recorded = experiment.run(seed: 1, recording: .events)
    #expect(plain.digest == recorded.outcome.digest)
    #expect(plain.events == UInt64(recorded.recorder.events.count))
  }

  @Test func `every event is caused by an earlier one`() throws {
    let experiment = try Repository.experiment(named: "raft/swarm")
    for event in experiment.run(seed: 1, recording: .events).recorder.events {
      #expect(event.cause < event.id, "event \(event.id)")
    }
  }
}

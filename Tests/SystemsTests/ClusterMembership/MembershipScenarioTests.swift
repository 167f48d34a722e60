import Determinism
import Exploration
import ProtocolKit
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

@testable import ClusterMembership

struct MembershipScenarioTests {
  private func experiment(options: String, script: String) throws -> Experiment {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: { protocol: "membership", roles: { server: 4 }, options: { \(options) } },
        clients: { workload: "members", count: 1 },
        faults: { script: [{ at: "2s", \(script) }] },
        phases: { chaos: "3s", quiet: "40s" },
      }
      """
    return try System.membership.experiment(for: Scenario(SourceText(text, file: "test")))
  }

  /// A debug build asserts, in a narrated run, that each message shows all its fields to the digest.
  @Test(arguments: ["timeout", "phi", "swim"])
  func aNarratedRunHasTheDigestOfAPlainOne(detector: String) throws {
    let run = try experiment(options: "detector: '\(detector)'", script: "do: 'death', node: 'n4'")
    let narrated = run.run(seed: 1, recording: .events).outcome
    #expect(narrated.digest == run.run(seed: 1, recording: .none).outcome.digest)
  }

  @Test(arguments: [
    ("probe_timeout: '1s'", "add: 'n4'", "shorter than probe_interval"),
    ("probe_interval: '25h'", "add: 'n4'", "at most 24h"),
    ("max_local_pause: '1s'", "add: 'n4'", "at least twice"),
    ("detector: 'phi'", "add: 'n4'", "fixed set of members"),
    ("", "transfer: 'n2'", "no leader"), ("", "add: ['n1', 'n2', 'n3', 'n4']", "no seed"),
  ])
  func impossibleSettingsAreRefused(options: String, step: String, words: String) {
    let error = #expect(throws: ScenarioError.self) {
      try experiment(options: options, script: "do: 'reconfigure', \(step)")
    }
    #expect(error.map { "\($0)".contains(words) } == true)
  }

  @Test func aLargeViewShowsCountsAndTheMembersThatAreNotAlive() {
    var view = Array(repeating: MemberRecord(.alive), count: 250)
    view[69] = MemberRecord(.suspect, at: 2)
    #expect(view.rows.map { "\($0.name) \($0.value)" } == ["n70 suspect@2"])
    for place in 200..<250 { view[place] = MemberRecord(.dead) }
    let rows = view.rows
    #expect(rows.count == 17 && rows[16].value == "35 more")
    #expect(view.counts(of: [.alive, .suspect, .dead]).map(\.value) == ["199", "1", "50"])
  }
}

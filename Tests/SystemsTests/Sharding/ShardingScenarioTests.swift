import Exploration
import Scenarios
import Sharding
import Simulation
import SystemKit
import Testing
import Text

struct ShardingScenarioTests {
  private func experiment(options: String, step: String) throws -> Experiment {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "sharding", roles: { placement: 1, shard: [2, 1] },
          options: { initial_groups: 1, snapshot_interval: 5, \(options) },
        },
        clients: { workload: "sharded-key-value", count: 2 },
        faults: { script: [{ at: "200ms", do: "reconfigure", \(step) }] },
        phases: { chaos: "250ms", quiet: "200ms" },
      }
      """
    return try System.sharding.experiment(for: Scenario(SourceText(text, file: "test")))
  }

  /// A debug build asserts, in a narrated run, that each message shows all its fields to the digest.
  @Test func `a narrated migration has the digest of a plain one`() throws {
    let experiment = try experiment(
      options: "index: 'global', routing: 'forwarding'", step: "add: 'shard/2'")
    let narrated = experiment.run(seed: 1, recording: .events).outcome
    #expect(narrated.digest == experiment.run(seed: 1, recording: .none).outcome.digest)
  }

  @Test(arguments: [
    ("rebalance_every: '1s'", "read: 1", "at least two shard groups"),
    ("", "scan: 1, search: 1", "mix needs a read, write or cas"),
  ])
  func `a single group and a mix are checked`(options: String, mix: String, words: String) {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "sharding", roles: { placement: 1, shard: 3 }, options: { \(options) },
        },
        clients: { workload: "sharded-key-value", count: 2, mix: { \(mix) } },
        phases: { chaos: "250ms", quiet: "200ms" },
      }
      """
    let error = #expect(throws: ScenarioError.self) {
      try System.sharding.experiment(for: Scenario(SourceText(text, file: "test")))
    }
    #expect(error.map { "\($0)".contains(words) } == true)
  }

  @Test(arguments: [
    ("routing: 'router'", "add: 'shard/2'", "needs a routing tier"),
    ("rebalance_every: '1s'", "add: 'shard/2'", "cannot be combined"),
    ("", "add: 'shard/1'", "is in the map"), ("", "remove: 'shard/2'", "is not in the map"),
    ("", "remove: 'shard/1'", "the last group"), ("", "remove: 'n2'", "whole shard groups"),
    ("", "transfer: 'n2'", "promote or transfer"),
  ])
  func `impossible settings are refused`(options: String, step: String, words: String) {
    let error = #expect(throws: ScenarioError.self) { try experiment(options: options, step: step) }
    #expect(error.map { "\($0)".contains(words) } == true)
  }
}

import Consensus
import Determinism
import Exploration
import ProtocolKit
import Scenarios
import SystemKit
import Testing
import Text

@testable import LogBroker

/// Options as a scenario gives them, and short runs with them.
struct LogOptionTests {
  private func scenario(
    _ options: String, clients: String = "", defects: String = "", faults: String = ""
  ) throws -> Scenario {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "log-broker", roles: { broker: 2, controller: 1, consumer: 2, sink: 1 },
          options: { \(options) }, defects: [\(defects)],
        },
        clients: { workload: "log", count: 2, operations: 30, \(clients) },
        network: { delay: "1ms" }, \(faults)
        phases: { chaos: "900ms", quiet: "1s" },
      }
      """
    return try Scenario(SourceText(text, file: "test.json5"))
  }

  private func read(_ options: String) throws -> BrokerConfiguration {
    try BrokerConfiguration(scenario(options), hasGroup: true, first: LogBrokerPreset.options)
  }

  @Test func `explicit options override the preset wherever they stand`() throws {
    let brokers = try read(
      #"replication_factor: 2, consumers: { reset: "none" }, preset: "kafka""#)
    #expect(brokers.replicationFactor == 2 && brokers.consumers.reset == .error)
    #expect(brokers.leastInSync == 1 && brokers.flush == .inBackground)
    #expect(brokers.consumers.commit == .auto && brokers.connections == .ordered)
    #expect(brokers.consumers.group.commitCheck == .generation && brokers.eligibleLeaders == .off)
  }

  @Test func `a transactional stage turns the preset's auto-commit off`() throws {
    let brokers = try read(#"preset: "kafka", consumers: { effect: "results" }"#)
    #expect(brokers.consumers.commit == .afterProcessing && brokers.consumers.reset == .latest)
  }

  @Test(arguments: [
    (#"effect: "results", commit: "auto""#, "must be after-processing"),
    ("rewinds_of_1000: 5", #"add commit_check: "generation""#),
    (#"rewinds_of_1000: 5, commit_check: "generation", commit: "auto""#, "needs explicit commits"),
  ])
  func `options that cannot work together are refused`(options: String, hint: String) {
    let error = #expect(throws: ScenarioError.self) { try read("consumers: { \(options) }") }
    #expect(error?.render().contains(hint) == true)
  }

  /// The leader is cut off while it takes the last records, so no later record reuses their offsets.
  @Test(arguments: [("leader", true), ("all", false)])
  func `a lost tail counts as a loss`(acks: String, isLost: Bool) throws {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "log-broker", roles: { broker: 3, controller: 1 }, options: { partitions: 1 },
        },
        clients: {
          workload: "log", count: 2, consumers: 1, acks: "\(acks)", operations: 60,
          think: ["10ms", "10ms"],
        },
        faults: {
          script: [
            { at: "800ms", for: "1s", do: "partition", group: ["n1"], others: ["n2", "n3", "n4"] },
          ],
        },
        phases: { chaos: "2s", quiet: "3s" }, check: { data_loss: "fail" },
      }
      """
    let scenario = try Scenario(SourceText(text, file: "test.json5"))
    let run = try System.logBroker.experiment(for: scenario).run(seed: 1)
    #expect((run.outcome.finding != nil) == isLost)
  }

  @Test func `a run with Kafka's defaults names what it does not promise`() throws {
    let run = try System.logBroker.experiment(for: scenario(#"preset: "kafka""#)).run(seed: 1)
    #expect(run.outcome.finding == nil)
    let waived = run.outcome.properties.filter { $0.waiver != nil }.map(\.name)
    for name in ["log", "committed-survives", "every-record-takes-effect"] {
      #expect(waived.contains(name))
    }
  }

  @Test(arguments: ["", #"consumers: { effect: "results" }"#])
  func `consumers leave a dead broker by default`(options: String) throws {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "log-broker", roles: { broker: 3, controller: 1, consumer: 1, sink: 1 },
          options: { partitions: 1, \(options) },
        },
        clients: { workload: "log", count: 2, operations: 12, think: ["40ms", "60ms"] },
        network: { delay: "1ms" }, phases: { chaos: "400ms", quiet: "5s" },
        faults: { max_down: 1, script: [{ at: "300ms", do: "death", node: "n1" }] },
      }
      """
    let scenario = try Scenario(SourceText(text, file: "test.json5"))
    #expect(try System.logBroker.experiment(for: scenario).run(seed: 1).outcome.verdict == .valid)
  }

  @Test func `a host's requests outlast an idle fetch, unless it sets their timeout`() throws {
    let slow = #"fetch_wait: "200ms", replica_lag: "1s""#
    let timeouts = try ["", slow, slow + #", request_timeout: "3s""#].map {
      try BrokerConfiguration(scenario($0), hasGroup: true, first: BrokerConfiguration.hostOptions)
        .hostSettings.timeout
    }
    #expect(timeouts == [.milliseconds(100), .milliseconds(450), .seconds(3)])
  }

  @Test func `the controllers' heartbeats follow their election timeout`() throws {
    let raft = Controller.groups(in: try read(#"controller_election_timeout: "3s""#))[0]
    #expect(raft.electionTimeout == .seconds(3) && raft.heartbeatInterval == .seconds(1))
  }

  @Test(arguments: [false, true])
  func `a stage that reads uncommitted input processes aborted records`(isPlanted: Bool) throws {
    let scenario = try scenario(
      #"consumers: { isolation: "read-committed" }"#,
      clients: #"transactions: "on", aborts: 50, isolation: "read-committed""#,
      defects: isPlanted ? #""eos-reads-uncommitted""# : "")
    let finding = try System.logBroker.experiment(for: scenario).run(seed: 1).outcome.finding
    #expect(finding?.property == (isPlanted ? "only-committed-input" : nil))
  }

  @Test(arguments: [false, true])
  func `offsets of revoked partitions pass the generation check`(isPlanted: Bool) throws {
    let scenario = try scenario(
      #"consumers: { commit_check: "generation" }"#, clients: #"think: ["40ms", "60ms"]"#,
      defects: isPlanted ? #""consumer-commits-revoked""# : "",
      faults: """
        faults: { pause: { every: "200ms", lasts: ["150ms", "250ms"], victims: "consumer" } },
        """)
    let experiment = try System.logBroker.experiment(for: scenario)
    let found = [2, 3].compactMap { experiment.run(seed: $0).outcome.finding?.property }
    #expect(found.first == (isPlanted ? "commit-by-owner" : nil))
  }
}

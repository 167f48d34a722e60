import Determinism
import Exploration
import ProtocolKit
import Scenarios
import SystemKit
import TestKit
import Testing
import Text

@testable import LogBroker

/// Consumers whose batches take longer than their poll interval.
struct SlowBatchTests {
  private static let polls = ConsumerDeed.polls(PartitionID(.events, place: 0), from: .zero)
  private static let overdue = ConsumerDeed.exceedsPollInterval
  private static let enters = ConsumerDeed.enters(Generation(2), as: MemberID(n4, incarnation: 0))

  @Test(arguments: [
    ([], [polls, overdue, enters], true),
    // A fault may have held up this batch.
    ([polls], [overdue, enters], false),
    // This consumer is stuck.
    ([], [polls, overdue], false),
    ([], [polls, enters, enters], false),
  ])
  func `only a slow batch after the heal excuses a group`(
    before: [ConsumerDeed], after: [ConsumerDeed], isExcused: Bool
  ) throws {
    let configuration = ConsumerScript.configuration { $0.pollExtreme = "poll_records=32" }
    var rules = ConsumerRules(configuration: configuration, nodeCount: 5)
    for deed in before { try rules.observe(.consumer(deed), by: n3) }
    rules.observeHeal()
    for deed in after { try rules.observe(.consumer(deed), by: n3) }
    #expect(((try? rules.observeEnd()) != nil) == isExcused)
    #expect(rules.caveats.waivers.contains { $0.rule == "group-settles" } == isExcused)
  }

  /// A consumer returns to some 400 records, and needs 1 s for 200 of them.
  ///
  /// One fetch has fewer by default, and so has each of four partitions.
  @Test(arguments: [1, 4], [(190, false), (210, true)])
  func `a full poll that outlasts the interval evicts its consumer`(
    partitions: Int, poll: (records: Int, isEvicted: Bool)
  ) throws {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "log-broker", roles: { broker: 1, controller: 1, consumer: 1, sink: 1 },
          options: {
            partitions: \(partitions),
            consumers: { work: "4800us", poll_interval: "1s", poll_records: \(poll.records) },
          },
        },
        clients: { workload: "log", count: 2, operations: 160, think: ["1ms", "1ms"] },
        network: { delay: "50us" }, disk: { sync: "100us" },
        faults: { script: [{ at: "1ms", for: "1s", do: "crash", node: "consumer" }] },
        phases: { chaos: "1100ms", quiet: "3s" }, check: { eventually: [] },
      }
      """
    let scenario = try Scenario(SourceText(text, file: "test.json5"))
    let run = try System.logBroker.experiment(for: scenario).run(seed: 1)
    let evictions = run.outcome.marks.first { $0.name == "poll-overdue" }?.count ?? 0
    #expect((evictions > 0) == poll.isEvicted)
  }

  @Test func `endless rebalances are a finding, unless a harsh extreme causes them`() throws {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "log-broker", roles: { broker: 1, controller: 1, consumer: 1, sink: 1 },
          options: {
            partitions: 1, replication_factor: 1, min_insync_replicas: 1,
            consumers: { work: "15ms", poll_interval: "100ms" },
          },
        },
        clients: { workload: "log", count: 2, operations: 30, think: ["1ms", "2ms"] },
        network: { delay: "1ms" }, phases: { chaos: "100ms", quiet: "2s" },
        check: { eventually: [] },
      }
      """
    let written = try Scenario(SourceText(text, file: "test.json5"))
    let finding = try System.logBroker.experiment(for: written).run(seed: 1).outcome.finding
    #expect(finding?.property == "group-settles")
    let path = ["system", "options", "consumers", "poll_interval"]
    let interval = try #require(written.value(at: path))
    let drawn = try written.changing([(path.joined(separator: "."), interval)])
    let outcome = try System.logBroker.experiment(for: drawn).run(seed: 1).outcome
    #expect(outcome.finding == nil)
    #expect(outcome.properties.first { $0.name == "group-settles" }?.waiver != nil)
    let mild = try written.changing([("system.options.consumers.poll_records", .integer(4))])
      .changing([("system.options.consumers.work", .text("30ms"))])
    let unexcused = try System.logBroker.experiment(for: mild).run(seed: 1).outcome
    #expect(unexcused.finding?.property == "group-settles")
  }
}

import Determinism
import Exploration
import ProtocolKit
import Scenarios
import SystemKit
import TestKit
import Testing
import Text

@testable import LogBroker

/// How partitions get their first leaders.
struct StartTests {
  /// Three partitions on three brokers, of which some join in the given order.
  private func metadata(joining nodes: [NodeID]) -> ClusterMetadata {
    var configuration = BrokerConfiguration(
      brokers: Membership([n1, n2, n3]), controllers: Membership([n4]))
    configuration.partitionCount = 3
    var metadata = ClusterMetadata()
    metadata.create(configuration)
    for node in nodes {
      let version = metadata.apply(.register(node, incarnation: 0, release: 1, isComplete: true))
        .version
      _ = metadata.apply(.unfence(node, BrokerEpoch(version)))
    }
    return metadata
  }

  private func outcome(clients: String, rest: String, seed: UInt64) throws -> Outcome {
    let text = """
      {
        orrery: 1, name: "test", summary: "A test.",
        system: {
          protocol: "log-broker", roles: { broker: 3, controller: 1, consumer: 1, sink: 1 },
          options: { partitions: 3, connections: "ordered" },
        },
        clients: { workload: "log", count: 2, operations: 60, \(clients) },
        \(rest)
      }
      """
    let scenario = try Scenario(SourceText(text, file: "test.json5"))
    return try System.logBroker.experiment(for: scenario).run(seed: seed).outcome
  }

  @Test(arguments: [[n1, n2, n3], [n3, n1, n2], [n2, n3, n1]])
  func `preferred replicas lead first, whichever broker joins first`(order: [NodeID]) {
    let metadata = metadata(joining: order)
    let states = metadata.image.partitions.values
    #expect(states.map(\.leader) == [n1, n2, n3])
    #expect(states.allSatisfy { $0.epoch == LeaderEpoch(1) && $0.inSync == $0.replicas })
    #expect(metadata.unstarted.isEmpty && metadata.unbalanced.isEmpty)
  }

  @Test func `partitions wait for a missing broker until they are told to start`() {
    var metadata = metadata(joining: [n3, n2])
    #expect(metadata.image.partitions.values.allSatisfy { $0.leader == nil })
    _ = metadata.apply(.startPartitions)
    let started = metadata.image.partitions
    #expect(started.values.map(\.inSync) == [[n2, n3], [n2, n3], [n3, n2]])
    #expect(started.values.map(\.leader) == [n2, n2, n3])
    _ = metadata.apply(.startPartitions)
    #expect(metadata.image.partitions == started)
  }

  @Test(arguments: ["none", "leader"], [1, 2] as [UInt64])
  func `a healthy cluster loses nothing`(acks: String, seed: UInt64) throws {
    let rest = #"phases: { chaos: "600ms", quiet: "600ms" }, check: { data_loss: "fail" }"#
    let outcome = try outcome(clients: "acks: \"\(acks)\"", rest: rest, seed: seed)
    #expect(outcome.finding == nil)
    #expect(!outcome.marks.contains { $0.name == "in-sync-set-changed" })
  }

  @Test func `a cluster comes up without a broker that is dead from the start`() throws {
    let death = """
      faults: { max_down: 1, script: [{ at: "1us", do: "death", node: "n1" }] },
      phases: { chaos: "100ms", quiet: "5s" },
      """
    let outcome = try outcome(clients: "", rest: death, seed: 1)
    #expect(outcome.verdict == .valid)
  }
}

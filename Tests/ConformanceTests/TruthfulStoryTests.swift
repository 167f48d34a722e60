import Catalog
import Determinism
import Exploration
import ProtocolKit
import Reporting
import Scenarios
import Simulation
import SystemKit
import Testing
import Text

/// What stories and summaries say about public incidents is what the log has.
@Suite struct TruthfulStoryTests {
  private static let seed: UInt64 = 0xf332_ebe5_1dc1_fa33

  private func experiment(_ keys: String) throws -> Experiment {
    let text: String = "{orrery: 1, name: 'incident', summary: 'An incident.', \(keys)}"
    return try OrreryCatalog.systems.experiment(
      for: Scenario(SourceText(text, file: "incident.json5"), settings: []))
  }

  private func record(_ keys: String) throws -> RunRecord {
    try experiment(keys).run(seed: Self.seed, recording: .events)
  }

  /// A follower loses its link to the leader, and deposes it; clients are kept out of the first election.
  private func cutFollower(check: String) -> String {
    """
    system: {protocol: 'raft', roles: {server: 3},
      options: {election_timeout: '1s', heartbeat: '100ms'}},
    clients: {workload: 'key-value', count: 3, operations: 5000, keys: 10,
      think: ['20ms', '60ms'], timeout: '200ms'},
    faults: {script: [{at: '0s', for: '5s', do: 'partition', group: 'client'},
      {at: '7s', for: '4s', do: 'partition', group: 'leader', others: 'follower'}]},
    phases: {chaos: '11s', quiet: '1s'}, check: \(check)
    """
  }

  @Test func `the first election does not clear the cut that caused a later outage`() throws {
    let experiment = try experiment(cutFollower(check: "{max_outage: '900ms'}"))
    let record = experiment.run(seed: Self.seed, recording: .events)
    let finding = try #require(record.outcome.finding)
    var limits = Ablation.Limits()
    limits.runs = 20
    let ablation = Ablation(
      of: finding, in: record, of: experiment, since: .start + .seconds(7), limits: limits)
    #expect(!ablation.together.contains(.fault(1)))
    let faultFree = try #require(ablation.contrasts?.first { $0.scope == .everything })
    #expect(faultFree.effect == .other(property: "availability", kind: "an outage at another time"))
    #expect(faultFree.tally.without == 0 && !faultFree.tally.hasCounterexample)
  }

  @Test func `the summary and the story show the violating outage and its trigger`() throws {
    let record = try record(cutFollower(check: "{max_outage: '900ms'}"))
    let excess = try #require(record.outcome.excessiveOutages?.first)
    #expect(excess.length < record.outcome.longestOutage ?? .zero)
    let lines: [String] = DataSummary.lines(ofOutagesIn: record.outcome).map(\.text)
    try #require(lines.count == 2)
    #expect(lines[0].hasPrefix("violating availability: 1.2 s for all operations from 8.5 s on"))
    #expect(lines[1].hasPrefix("longest 2.1 s for all operations from 42.2 ms on"))
    let steps: [String] = try #require(Story(record)).happened.map(\.text)
    #expect(steps.contains { $0.hasPrefix("n2 times out and starts an election in term 2") })
  }

  @Test func `the story of a forbidden mark ends where it is first reached`() throws {
    let record = try record(cutFollower(check: "{never: ['leader-stepped-down']}"))
    let last = try #require(Story(record)?.happened.last)
    let marked = record.recorder.events.first { $0.details.contains(.mark("leader-stepped-down")) }
    #expect(last.event == marked?.id.number)
    #expect(last.text.hasSuffix("This reaches the forbidden mark leader-stepped-down."))
  }

  @Test func `an outage of everything begins with the failed journal`() throws {
    let record = try record(
      """
      system: {protocol: 'dynamo', roles: {server: 1},
        options: {replicas: 1, read_quorum: 1, write_quorum: 1, anti_entropy: '0s',
          versions: 'last-write-wins', times: 'wall'}},
      clients: {workload: 'database', count: 3, keys: 20, think: ['10ms', '40ms'], retry: 'never'},
      disk: {model: 'sectors', sync: '1ms'},
      faults: {script: [{at: '1s', for: '2s', do: 'full-disk', node: 'n1'}]},
      phases: {chaos: '4s', quiet: '2s'}
      """)
    let story = try #require(Story(ofOutageIn: record))
    // Reads go on until the first write stops the server.
    #expect(story.headline.contains(/^No write succeeded for 2 s.*nor any read for 1\.3 s/))
    #expect(
      story.happened.map(\.text).contains("The journal of n1 failed: the disk is full. n1 stops."))
  }

  @Test func `a slow consumer's duplicate is blamed on the timeout, which closes its channel once`()
    throws
  {
    let record = try record(
      """
      system: {protocol: 'queue-broker', roles: {broker: 1}, options: {replication: 'classic'}},
      clients: {workload: 'queue', count: 2, consumers: 1, prefetch: 1,
        think: ['100ms', '300ms'], stall: '600ms', stalls_of_1000: 100},
      phases: {chaos: '5s', quiet: '5s'}, check: {duplicates: 'fail'}
      """)
    #expect(record.outcome.finding?.kind.hasSuffix("through visibility_timeout") == true)
    let steps: [String] = try #require(Story(record)).happened.map(\.text)
    #expect(steps.count { $0.contains("close channel 1 of n3") } == 1)
  }

  @Test func `keys are streamed to a joiner, and not by it to itself`() throws {
    let record = try record(
      """
      system: {protocol: 'dynamo', roles: {server: 6},
        options: {joins: 'n6', change_at: '300ms', versions: 'last-write-wins', times: 'wall'}},
      clients: {workload: 'database', count: 4, keys: 20, think: ['1ms', '10ms'], retry: 'never'},
      phases: {chaos: '600ms', quiet: '1s'}
      """)
    let notes: [String] = record.recorder.events.flatMap(\.notes)
    #expect(notes.contains { $0.contains("begins to stream") && $0.hasSuffix("to n6") })
    #expect(!notes.contains { $0.hasPrefix("n6 stores a hint for n6") })
    #expect(!notes.contains { $0.hasPrefix("n6 begins to stream") })
  }

  @Test func `a cycle claims no double vote, and no more elections than the log has`() throws {
    let record = try record(
      """
      system: {protocol: 'raft', roles: {server: 3}, options: {check_quorum: true}},
      capacity: {server: {rate: 500, counts: 'messages'}},
      clients: {workload: 'key-value', count: 30, concurrency: 20, rate: 20,
        mix: {read: 49, write: 1}, timeout: '1s'},
      faults: {script: [{at: '4s', for: '30ms', do: 'load-spike', factor: 1000}]},
      phases: {chaos: '6s', quiet: '6s'}, check: {max_outage: '2s'}
      """)
    let span = try #require(record.evidence?.span)
    let cycle: [String] = try #require(Story(record)?.mechanism).flatMap(\.events).map(\.text)
    #expect(!cycle.contains { $0.contains(/vote for n\d and/) })
    #expect(cycle.contains { $0.contains("from n1, n2 or n3; ") })
    let elections = try #require(cycle.first { $0.contains("starts an election") })
    let claimed = try #require(elections.firstMatch(of: /against (\d+) in/).flatMap { Int($0.1) })
    let logged: Int = record.recorder.events.count {
      !span.contains($0.instant) && $0.details.contains(.mark("election-started"))
    }
    #expect(claimed <= logged)
  }
}

import Foundation
import Testing

/// Every command shows what a run has lost, whether or not that is a finding.
@Suite(.needsAllFamilies) struct HarmTests {
  private static let vary = "--vary system.options.acknowledge=async,quorum --runs 2"
  private let workbench: Workbench

  init() throws {
    workbench = try Workbench()
    try workbench.write(
      """
      { orrery: 1, name: "s", summary: "An asynchronous primary is cut off with its clients.",
        system: { protocol: "replication", roles: { server: 3, coordinator: 3 },
          options: { acknowledge: "async" } },
        clients: { workload: "database", count: 2 },
        faults: { script: [{ at: "1s", for: "600ms", do: "partition", group: ["leader", "client"] }] },
        axes: { cut: { means: "of partition", step: "400ms", up_to: "800ms", origin: "1ms",
          set: { "faults.script.0.for": "$" } } },
        phases: { chaos: "2s", quiet: "1s" } }
      """, to: "s.json5")
  }

  private func lost(in record: Any?) throws -> [String: Any] {
    let harm = (record as? [String: Any])?["harm"] as? [String: Any]
    return try #require(harm?["lost"] as? [String: Any])
  }

  private func words(of line: String) throws -> String {
    try workbench.orrery(line).output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test(arguments: [
    ("", "seen", "lost yes, allowed by acknowledge"),
    ("?check.data_loss=fail", "seen", "lost yes, caused by acknowledge"),
    ("?faults.script.0.for=20ms", "allowed-not-seen", "lost none, but allowed by acknowledge"),
    (
      "?system.options.acknowledge=quorum", "impossible-by-design",
      "lost none; impossible by design"
    ),
  ])
  func `luck and design read differently`(overrides: String, standing: String, row: String) throws {
    let line = "run s.json5\(overrides) --seed 1 --no-story"
    #expect(
      try lost(in: workbench.orrery(line + " --json").record())["standing"] as? String == standing)
    #expect(try words(of: line).contains(row))
  }

  @Test func `a comparison adds up the writes that its runs lose`() throws {
    let result = try workbench.orrery("compare s.json5 \(Self.vary) --json")
    #expect(result.code == 0)
    let variants = try #require(try result.record()["variants"] as? [Any]).map(lost)
    #expect(variants.map { $0["standing"] as? String } == ["seen", "impossible-by-design"])
    let seed = try #require(variants[0]["seed"] as? String)
    let first = try lost(in: workbench.orrery("run s.json5 --seed \(seed) --json").record())
    let (one, both) = (
      try #require(first["amount"] as? Int), try #require(variants[0]["amount"] as? Int)
    )
    #expect(one > 1 && both > one && variants[0]["at_least"] as? Bool == false)
    let text = try words(of: "compare s.json5?check.data_loss=fail \(Self.vary)")
    #expect(text.contains("lost async in 2 of 2 runs, \(both) acknowledged writes in all"))
    #expect(!text.contains("ended early"))
  }

  @Test func `a broker's loss counts the records that a consumer had read before`() throws {
    try workbench.write(
      """
      { orrery: 1, name: "u", summary: "The ISR shrinks to the leader, which then crashes.",
        system: { protocol: "log-broker", roles: { broker: 3, controller: 1 },
          options: { partitions: 1, min_insync_replicas: 1, unclean_election: "allowed" } },
        clients: { workload: "log", count: 3, consumers: 1, acks: "all" },
        faults: { script: [
          { at: "500ms", for: "720ms", do: "partition", group: "leader", others: "followers" },
          { at: "1200ms", for: "1s", do: "crash", node: "leader" }] },
        phases: { chaos: "3s", quiet: "2s" } }
      """, to: "u.json5")
    let line = "run u.json5 --seed 1 --no-story"
    let amount = try #require(
      lost(in: workbench.orrery(line + " --json").record())["amount"] as? Int)
    let log = try words(of: line + " --log")
    let drop = try #require(log.firstMatch(of: /and drops [^|]*? at offsets (\d+) to (\d+)/))
    let dropped = try #require(Int(drop.2)) - #require(Int(drop.1)) + 1
    // The two producers may each have had a send of up to four records open.
    #expect(dropped > 100 && (dropped - 8...dropped).contains(amount))
    #expect(log.contains(/ISR \[n\d\], out of sync \[n\d, n\d\]/))
  }

  @Test func `a comparison of undecided runs is no pass`() throws {
    let result = try workbench.orrery("compare s.json5?limits.events=50 \(Self.vary) --json")
    #expect(result.code == 2)
    #expect(try #require(try result.record()["caveats"] as? [Any]).count > 0)
  }

  @Test func `a budget that holds says what is lost`() throws {
    let text = try words(of: "budget s.json5 --runs 2")
    #expect(
      text.hasPrefix("no violation") && text.contains(/harm at \d+ ms.* lost in \d of 2 runs/))
  }

  @Test func `an allowed loss has a story`() throws {
    let result = try workbench.orrery("explain s.json5@1 --depth sentence")
    #expect(result.code == 0 && result.output.hasPrefix("lost "))
    let record = try workbench.orrery("explain s.json5@1 --depth sentence --json").record()
    #expect(record["verdict"] as? String == "valid" && record["story"] is [String: Any])
  }

  @Test func `a baseline knows a loss only with its cause`() throws {
    let fuzz = "fuzz s.json5?check.data_loss=fail --runs 1 --seed 1 --no-story"
    try #require(try workbench.orrery(fuzz + " --results known.jsonl").code == 1)
    let again = fuzz + " --baseline known.jsonl --fail-on new"
    #expect(try workbench.orrery(again).code == 0)
    try workbench.edit("s.json5", #"acknowledge: "async""#, #"synchronous_commit: "local""#)
    #expect(try workbench.orrery(again).code == 1)
  }

  /// A batch outlasts `max.poll.interval.ms`, so the group never settles and repeats that batch.
  @Test(.slowInDebug) func `duplicates are reported beside a failed final invariant`() throws {
    try workbench.write(
      """
      { orrery: 1, name: "slow", summary: "A slow consumer returns to a backlog.",
        settings: { kafka: {}, "kafka-producer": {},
          "kafka-consumer": { "auto.offset.reset": "earliest", "enable.auto.commit": false } },
        system: { protocol: "log-broker", roles: { broker: 1, controller: 1, consumer: 1, sink: 1 },
          options: { partitions: 1, connections: "ordered", fetch_records: 2000,
            consumers: { commit_check: "generation", effect: "counter", timeout: "30s", work: "700ms" } } },
        clients: { workload: "log", count: 2, consumers: 1, operations: 300, think: ["500ms", "1s"] },
        faults: { script: [{ at: "1s", for: "5m", do: "crash", node: "consumer" }] },
        phases: { chaos: "6m", quiet: "30m" } }
      """, to: "slow.json5")
    let text = try words(of: "run slow.json5 --no-story")
    #expect(text.contains("group-settles FAIL") && text.contains("duplicated yes, allowed by"))
    #expect(text.contains("at least 500 writes") && !text.contains("did not reach its end"))
  }

  @Test(arguments: ["cassandra", "flink", "kafka", "postgres", "postgres-cdc", "rabbitmq"])
  func `a template fails on a loss`(name: String) throws {
    try #require(try workbench.orrery("new scenario \(name)").code == 0)
    #expect(try workbench.read("\(name).json5").contains("\n  check: { data_loss: \"fail\" },"))
  }
}

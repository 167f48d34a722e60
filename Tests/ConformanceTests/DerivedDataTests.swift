import Determinism
import Exploration
import ProtocolKit
import TestKit
import Testing

/// What whole runs of the pipeline promise, report and measure.
@Suite struct DerivedDataTests {
  private func metric(_ name: String, of record: RunRecord) throws -> MetricSummary {
    try #require(record.outcome.metrics?.first { $0.name == name })
  }

  private func outage(_ publish: String) throws -> RunRecord {
    try Repository.run(
      "derived-data/store-outage", with: ["system.options.pipeline.publish": publish], seed: 3)
  }

  @Test(
    arguments: ["cdc", "dual-write"]
      + (isAuditing ? ["outbox-tailed", "outbox-polled", "two-phase-commit"] : []))
  func `only a log keeps writes available while a store is down`(publish: String) throws {
    let record = try outage(publish)
    #expect(record.outcome.finding == nil)
    let availability = try metric("write availability with a store down", of: record)
    let isSynchronous = ["two-phase-commit", "dual-write"].contains(publish)
    #expect(availability.count > 0)
    #expect(availability.hits == (isSynchronous ? 0 : availability.count))
    let divergence = try metric("divergent rows at the end", of: record)
    #expect((divergence.hits == 0) == (publish != "dual-write"))
    #expect(record.outcome.losses.isEmpty == (publish != "dual-write"))
  }

  @Test func `a store that is down lags more than one that is not`() throws {
    let record = try outage("cdc")
    let (index, aggregate) = (
      try metric("index lag", of: record), try metric("aggregate lag", of: record)
    )
    #expect(try #require(index.p50_ns) >= #require(aggregate.p50_ns))
    #expect(try #require(index.p99_ns) > Nanoseconds.milliseconds(200).count)
  }

  @Test func `a view that showed a lost write is reported, and converges`() throws {
    let outcome = try Repository.run("derived-data/async-failover", seed: 58).outcome
    #expect(outcome.losses.contains { $0.contains("which a failover has lost") })
    #expect(try outcome.result(of: "view-committed-only").waiver == "acknowledge: \"async\"")
    #expect(try outcome.result(of: "view-converges").standing == .held)
  }

  @Test func `followers catch up over links that are slower than their first timeout`() throws {
    let slow: KeyValuePairs = [
      "disk.sync": "4ms", "network.links": "[{from: 'server', to: 'server', delay: '60ms'}]",
      "system.options.database.lease": "400ms", "faults.power-loss.lasts": "['600ms', '900ms']",
      "faults.script": "[]", "phases.chaos": "3s",
    ]
    let run = try Repository.run(
      "derived-data/async-failover", with: slow, seed: 0x226a_4527_abf4_3510)
    #expect(run.outcome.verdict == .valid, "\(String(describing: run.outcome.finding))")
  }

  /// A commit takes about 50 ms and the offset is stored every 5 ms, so a slot confirmation is always due.
  @Test func `slot confirmations do not starve an incremental snapshot`() throws {
    let busy: KeyValuePairs = [
      "clients.keys": "64", "clients.writes": "100000",
      "system.options.database.fetch_interval": "30ms",
      "system.options.connector.snapshot": "incremental",
      "system.options.connector.offset_flush_interval": "5ms",
    ]
    let run = try Repository.run(
      "derived-data/decoding-swarm", with: busy, seed: 0x44f3_2ce5_3531_d21b)
    #expect(run.outcome.verdict == .valid)
    #expect(try run.outcome.result(of: "view-converges").standing == .held)
  }

  @Test func `a stream that does not wait for standbys shows a commit that a failover loses`()
    throws
  {
    let enforced: Outcome = try Repository.run("derived-data/early-decoding", seed: 1).outcome
    #expect(enforced.finding?.property == "view-committed-only")
    #expect(enforced.finding?.detail.contains("synchronized_standby_slots: false") == true)
    let allowed: Outcome = try Repository.run(
      "derived-data/early-decoding", with: ["system.options.pipeline.enforce": "[]"], seed: 1
    ).outcome
    #expect(allowed.verdict == .valid)
    #expect(allowed.losses.contains { $0.contains("which a failover has lost") })
    #expect(
      try allowed.result(of: "view-committed-only").waiver == "synchronized_standby_slots: false")
    #expect(try allowed.result(of: "view-converges").standing == .held)
  }

  @Test func `a stream that waits for standbys shows no such commit, and the pass says why`() throws
  {
    let outcome: Outcome = try Repository.run("derived-data/synchronized-slots", seed: 1).outcome
    #expect(outcome.verdict == .valid && outcome.losses.isEmpty)
    let result: Outcome.PropertyResult = try outcome.result(of: "view-committed-only")
    #expect(result.standing == .held)
    #expect(result.detail.hasPrefix("assumes synchronized_standby_slots: true"))
  }

  @Test func `a commit that is shown early and kept is no loss`() throws {
    let outcome: Outcome = try Repository.run(
      "derived-data/early-decoding",
      with: ["faults": "{}", "system.options.database.fetch_interval": "40ms"]
    ).outcome
    #expect(outcome.verdict == .valid && outcome.losses.isEmpty)
    #expect(try outcome.result(of: "view-committed-only").standing == .held)
  }

  @Test func `a finding at the end says that the database has no leader`() throws {
    let outcome: Outcome = try Repository.run(
      "derived-data/synchronized-slots",
      with: ["faults": "{script: [{at: '1ms', do: 'death', node: 'coordinator'}]}"]
    ).outcome
    #expect(outcome.finding?.detail.contains("the database has no leader") == true)
  }

  @Test func `without a change no gap is judged`() throws {
    let record = try Repository.run("derived-data/steady", with: ["clients.read_percent": "100"])
    #expect(try record.outcome.result(of: "cdc-no-gap").standing == .notExercised)
  }

  @Test func `percentiles go by nearest rank, and shares add up`() {
    let summary = MetricSummary(
      .init("lag", durations: (1...200).reversed().map { .milliseconds($0) }))
    #expect(summary.words == "p50 100.0 ms, p99 198.0 ms (200 samples)")
    var share = Metric("share", hits: 1, of: 2)
    share.merge(Metric("share", hits: 0, of: 1))
    #expect(MetricSummary(share).words == "1 of 3 (33.3 %)")
    #expect(MetricSummary(Metric("none", durations: [])).words == "no samples")
  }
}

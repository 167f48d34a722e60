import Foundation
import Testing

/// The files that 3d23df12 stored open with their contents.
///
/// `ReleasedServerTests` and `test_released_baselines.py` start the programs that these files name.
@Suite struct SixthReleaseTests {
  /// What a results file holds: a campaign with one finding.
  private struct Campaign {
    let file: String
    let runs: Int
    let events: Int
    let property: String
    let seed: String
    let detail: String
  }

  private static let campaigns: [Campaign] = [
    Campaign(
      file: "orders.jsonl", runs: 10, events: 34_140, property: "no-data-loss",
      seed: "0x62e89065b6ce435a", detail: "acknowledged record 6 at offset 9"),
    Campaign(
      file: "servers.jsonl", runs: 1, events: 2_952, property: "linearizable",
      seed: "0xf332ebe51dc1fa30", detail: "read of key 0 -> nil is impossible"),
    Campaign(
      file: "pytest-known.jsonl", runs: 8, events: 144, property: "test-passes",
      seed: "0x2", detail: "test_shop.py::test_price: assert 90 == 100"),
    Campaign(
      file: "rspec-known.jsonl", runs: 1, events: 3, property: "test-passes",
      seed: "0x1", detail: "a cart has a total: expected: 100 got: 91"),
  ]
  private let workbench: Workbench

  init() throws { workbench = try Release.v3d23df12.workbench() }

  /// The states that a command gives to the findings of its baseline, such as `ongoing`.
  private func states(in result: Workbench.Result) throws -> [String] {
    let records: [[String: Any]] = try result.lines.map { try result.record($0) }
    return records.filter { $0["kind"] as? String == "since" }.compactMap { $0["state"] as? String }
  }

  @Test func `every stored file has a test`() {
    let expected: [String] = [
      "driver.py", "lost-record.capsule", "lost-write.capsule", "orders.json5", "orders.jsonl",
      "orrery_sim", "pytest-known.jsonl", "rspec-known.jsonl", "runners-known.jsonl", "server.py",
      "servers.jsonl", "spec",
      "stale-read.capsule", "store.json5", "test.jsonl", "test_shop.py",
    ]
    #expect(Release.v3d23df12.storedFiles == expected)
  }

  @Test(
    .needsAllFamilies,
    arguments: [("lost-record.capsule", "no-data-loss"), ("stale-read.capsule", "linearizable")])
  func `a capsule shows its bug`(path: String, property: String) throws {
    try workbench.expectBug(property, in: path)
  }

  @Test func `results give the summary of their campaign`() throws {
    for campaign in Self.campaigns {
      let result = try workbench.orrery("merge \(campaign.file) --json")
      let summary = try result.record(result.lines.last)
      let findings = try #require(summary["findings"] as? [[String: Any]])
      let finding = try #require(findings.first)
      let detail = try #require(finding["detail"] as? String)
      #expect(result.code == 1 && findings.count == 1, "\(campaign.file)")
      #expect(summary["runs"] as? Int == campaign.runs, "\(campaign.file)")
      #expect(summary["events"] as? Int == campaign.events, "\(campaign.file)")
      #expect(finding["property"] as? String == campaign.property, "\(campaign.file)")
      #expect(finding["seed"] as? String == campaign.seed, "\(campaign.file)")
      #expect(detail.contains(campaign.detail), "\(campaign.file)")
      try workbench.expectReport(of: campaign.file, showing: campaign.property)
    }
  }

  /// `test.jsonl` is what `--json` printed for the campaign of `pytest-known.jsonl`.
  @Test(
    arguments: [
      ("orders.jsonl", "orders.jsonl"), ("servers.jsonl", "servers.jsonl"),
      ("pytest-known.jsonl", "pytest-known.jsonl"), ("pytest-known.jsonl", "test.jsonl"),
      ("rspec-known.jsonl", "rspec-known.jsonl"),
    ])
  func `a baseline knows the finding of its campaign`(results: String, baseline: String) throws {
    let result = try workbench.orrery(
      "merge \(results) --baseline \(baseline) --fail-on new --json")
    let found: [String] = try states(in: result)
    #expect(found == ["ongoing"], "\(result.errors)")
  }

  @Test func `a baseline does not know the finding of another campaign`() throws {
    let result = try workbench.orrery(
      "merge rspec-known.jsonl --baseline pytest-known.jsonl --fail-on new --json")
    let found: [String] = try states(in: result)
    #expect(result.code == 1 && found == ["new", "not-seen"], "\(result.errors)")
  }

  @Test(.needsAllFamilies) func `the scenario still loses the records that its baseline knows`()
    throws
  {
    let result = try workbench.orrery(
      "fuzz orders.json5 --seed 2 --runs 30 --jobs 1 --baseline orders.jsonl --fail-on new --no-story --json"
    )
    let found: [String] = try states(in: result)
    #expect(result.code == 0 && found == ["ongoing"], "\(result.errors)")
  }

  @Test func `its scenarios of external programs are read`() throws {
    let paths = try workbench.shell(
      "ls store.json5 examples/servers/*/*.json5 examples/any-language/*.json5")
    #expect(paths.lines.count == 77)
    for path in paths.lines {
      let errors = try workbench.orrery("run \(path)").errors
      #expect(errors.contains("--allow") && !errors.contains(/\.json5:\d/), "\(errors)")
    }
  }
}

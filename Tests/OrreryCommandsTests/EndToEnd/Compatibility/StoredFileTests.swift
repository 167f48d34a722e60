import Foundation
import Testing

/// The files that b8dfd47 stored mean what they meant to its program.
@Suite struct StoredFileTests {
  private static let shared = Workbench.repository.appending(path: "../shared/compat").standardized
  private static let capsules = [
    ("kafka-truncate-to-hw.capsule", "in-sync-is-complete"),
    ("lease-wall-clock.capsule", "lease-exclusivity"),
    ("ll-hint-after-gc.capsule", "no-resurrection"),
    ("queue-stale-ack.capsule", "settles-own-delivery"),
    ("raft-stale-vote-reply.capsule", "election-safety"),
    ("repl-semisync-degrade.capsule", "no-lost-element"),
    ("saga-step-after-compensation.capsule", "compensation-is-final"),
    ("tpc-participant-forgets-prepare.capsule", "same-decision"),
    ("study.json5", "never"),
  ]
  private let workbench: Workbench

  init() throws { workbench = try Release.b8dfd47.workbench() }

  @Test(
    .enabled(if: FileManager.default.fileExists(atPath: shared.path), "../shared/compat is missing")
  )
  func `every stored file beside the package has a copy in it`() throws {
    let manager = FileManager.default
    let paths = try manager.subpathsOfDirectory(atPath: Self.shared.path)
    try #require(!paths.isEmpty)
    for path in paths {
      let (original, copy) = (
        Self.shared.appending(path: path), Release.folder.appending(path: path)
      )
      #expect(manager.fileExists(atPath: copy.path), "copy \(path) to Tests/Released")
      #expect(
        manager.contents(atPath: original.path) == manager.contents(atPath: copy.path), "\(path)")
    }
  }

  @Test func `every stored file has a test here`() {
    let others = [
      "baseline.jsonl", "history.ndjson", "mine.json5", "part1.jsonl", "part2.jsonl",
      "raft-steady-0x1.trace", "raft-steady-0x2.trace", "study.txt",
    ]
    #expect(Release.b8dfd47.storedFiles == (Self.capsules.map(\.0) + others).sorted())
  }

  @Test(.needsAllFamilies) func `capsules show their bugs`() throws {
    for (path, property) in Self.capsules { try workbench.expectBug(property, in: path) }
  }

  @Test func `the commands of a study save the same crash and violation`() throws {
    try FileManager.default.removeItem(at: workbench.folder.appending(path: "study.json5"))
    _ = try workbench.orrery("study raft/steady@1", input: workbench.read("study.txt"))
    let saved = try workbench.read("study.json5")
    #expect(saved.contains(#"interventions: [{ after: 200, do: "crash", node: "n1" }]"#))
    try workbench.expectBug("never", in: "study.json5")
  }

  @Test(arguments: [(1, "197b247e970afd34"), (2, "28902ad56018df24")])
  func `a golden trace agrees with its run, or is of another revision`(seed: Int, digest: String)
    throws
  {
    let isSame = try workbench.orrery("run raft/steady@\(seed) --json").output.contains(digest)
    let result = try workbench.orrery("replay raft/steady@\(seed)")
    #expect(result.code == (isSame ? 0 : 2), "\(result.errors)")
    #expect(result.output.contains(isSame ? "the golden run agree" : "ANOTHER REVISION"))
  }

  @Test func `the history reads a value that was never written`() throws {
    let result = try workbench.orrery("check history.ndjson --model register --json")
    let report = try result.record()
    #expect(result.code == 1 && report["verdict"] as? String == "invalid")
    #expect(report["operations"] as? [String: Int] == ["ok": 2, "fail": 0, "info": 0, "total": 2])
    let operation = (report["explanation"] as? [String: Any])?["operation"] as? [String: Any]
    #expect(operation?["function"] as? String == "read" && operation?["output"] as? String == "2")
  }

  @Test(arguments: ["baseline.jsonl", "part1.jsonl part2.jsonl"])
  func `results give the summary of their campaign`(files: String) throws {
    let result = try workbench.orrery("merge \(files) --json")
    let summary = try result.record(result.lines.last)
    #expect(result.code == 1)
    #expect(summary["digest"] as? String == "4e082ff5b6877346")
    #expect(summary["runs"] as? Int == 12 && summary["events"] as? Int == 82_696)
    let findings = try #require(summary["findings"] as? [[String: Any]])
    #expect(findings.map { $0["signature"] as? String } == ["F-25eb5ba6"])
    #expect(findings.map { $0["runs"] as? Int } == [5])
    #expect(findings.map { $0["seed"] as? String } == ["0xf332ebe51dc1fa33"])
    try workbench.expectReport(of: files, showing: "same-decision")
  }

  @Test(.needsAllFamilies) func `a baseline knows its finding`() throws {
    try workbench.expectOngoing(
      "F-25eb5ba6", in: "mine.json5 --seed 1 --runs 12", baseline: "baseline.jsonl")
  }
}

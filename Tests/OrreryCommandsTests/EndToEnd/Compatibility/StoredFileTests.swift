import Foundation
import Testing

/// The files that b8dfd47 stored mean what they meant to its program.
@Suite struct StoredFileTests {
  private static let shared = Workbench.repository.appending(path: "../shared/compat").standardized
  private static let capsules = [
    ("kafka-truncate-to-hw.capsule", "in-sync-is-complete", "422084838050aeba"),
    ("lease-wall-clock.capsule", "lease-exclusivity", "432fc1f69d3fdb28"),
    ("ll-hint-after-gc.capsule", "no-resurrection", "e4022cbdc3bfa664"),
    ("queue-stale-ack.capsule", "settles-own-delivery", "bbbc341c167d61a3"),
    ("raft-stale-vote-reply.capsule", "election-safety", "5dff909889aebeae"),
    ("repl-semisync-degrade.capsule", "no-lost-element", "54af68625e13f895"),
    ("saga-step-after-compensation.capsule", "compensation-is-final", "0f6ec0574775c596"),
    ("tpc-participant-forgets-prepare.capsule", "same-decision", "f96661877ea3a1d6"),
    ("study.json5", "never", "d2b7f0f20f8afa2d"),
  ]
  private let workbench: Workbench

  init() throws { workbench = try Release.b8dfd47.workbench() }

  @Test(
    .enabled(if: FileManager.default.fileExists(atPath: shared.path), "../shared/compat is missing")
  )
  func `every stored file beside the package has a frozen copy`() throws {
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

  @Test func `every frozen file has a test here`() {
    let others = [
      "baseline.jsonl", "history.ndjson", "mine.json5", "part1.jsonl", "part2.jsonl",
      "raft-steady-0x1.trace", "raft-steady-0x2.trace", "study.txt",
    ]
    #expect(Release.b8dfd47.storedFiles == (Self.capsules.map(\.0) + others).sorted())
  }

  @Test(.needsAllFamilies) func `capsules repeat their runs and their violations`() throws {
    for (path, property, digest) in Self.capsules {
      let result = try workbench.orrery(
        "replay \(path) --expect-digest \(digest) --no-story --json")
      let report = try result.record()
      #expect(result.code == 1, "\(path)")
      #expect(report["digest"] as? String == digest, "\(path)")
      #expect((report["finding"] as? [String: Any])?["property"] as? String == property, "\(path)")
    }
  }

  @Test func `the commands of a study save the same capsule`() throws {
    let stored = try workbench.read("study.json5")
    try FileManager.default.removeItem(at: workbench.folder.appending(path: "study.json5"))
    _ = try workbench.orrery("study raft/steady@1", input: workbench.read("study.txt"))
    #expect(try workbench.read("study.json5") == stored)
  }

  @Test(arguments: [(1, "197b247e970afd34"), (2, "28902ad56018df24")])
  func `a golden trace agrees with its run`(seed: Int, digest: String) throws {
    let result = try workbench.orrery("replay raft/steady@\(seed)")
    #expect(result.code == 0)
    #expect(result.output.contains("digest \(digest): another process and the golden run agree"))
  }

  @Test func `the history reads a value that was never written`() throws {
    let result = try workbench.orrery("check history.ndjson --model register --json")
    let report = try result.record()
    #expect(result.code == 1 && report["verdict"] as? String == "invalid")
    #expect(report["operations"] as? [String: Int] == ["ok": 2, "fail": 0, "info": 0, "total": 2])
    let operation = (report["explanation"] as? [String: Any])?["operation"] as? [String: Any]
    #expect(operation?["function"] as? String == "read" && operation?["output"] as? String == "2")
  }

  @Test(arguments: ["merge baseline.jsonl", "merge part1.jsonl part2.jsonl"])
  func `results give the summary of their campaign`(line: String) throws {
    try expectCampaign(workbench.orrery("\(line) --json"))
  }

  @Test(.needsAllFamilies) func `a campaign that was cut off resumes to the same end`() throws {
    var lines = try workbench.read("baseline.jsonl").split(separator: "\n")
    try #require(lines.removeLast().contains(#""is_over":true"#))
    try workbench.write(lines.joined(separator: "\n") + "\n", to: "cut.jsonl")
    try expectCampaign(
      workbench.orrery("fuzz mine.json5 --seed 1 --results cut.jsonl --resume --no-story --json"))
  }

  @Test(.needsAllFamilies) func `a baseline knows its finding`() throws {
    let result = try workbench.orrery(
      "fuzz mine.json5 --seed 1 --runs 1 --baseline baseline.jsonl --fail-on new --no-story --json")
    #expect(result.code == 0)
    #expect(result.lines.last == #"{"kind":"since","signature":"F-25eb5ba6","state":"ongoing"}"#)
  }

  private func expectCampaign(_ result: Workbench.Result) throws {
    let summary = try result.record(result.lines.last)
    #expect(result.code == 1)
    #expect(summary["digest"] as? String == "4e082ff5b6877346")
    #expect(summary["runs"] as? Int == 12 && summary["events"] as? Int == 82_696)
    let findings = try #require(summary["findings"] as? [[String: Any]])
    #expect(findings.map { $0["signature"] as? String } == ["F-25eb5ba6"])
    #expect(findings.map { $0["runs"] as? Int } == [5])
    #expect(findings.map { $0["seed"] as? String } == ["0xf332ebe51dc1fa33"])
  }
}

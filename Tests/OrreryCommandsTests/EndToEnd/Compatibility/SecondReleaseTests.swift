import Foundation
import Testing

/// The files that e9be9229 stored mean what they meant to its program.
@Suite struct SecondReleaseTests {
  private static let capsules = Release.e9be9229.storedFiles.filter { $0.hasSuffix(".capsule") }
  private let workbench: Workbench

  init() throws { workbench = try Release.e9be9229.workbench() }

  @Test func `every stored file has a test here`() {
    let others = Release.e9be9229.storedFiles.filter { !Self.capsules.contains($0) }
    #expect(Self.capsules.count == 8)
    #expect(others == ["echo.json5", "mine.json5", "part1.jsonl", "part2.jsonl"])
  }

  @Test(.needsAllFamilies) func `capsules show their bugs`() throws {
    for path in Self.capsules {
      let property = try #require(workbench.read(path).firstMatch(of: /property: "([\w-]+)"/)).1
      try workbench.expectBug(String(property), in: path)
    }
  }

  @Test func `its shards merge to their campaign`() throws {
    let result = try workbench.orrery("merge part1.jsonl part2.jsonl --json")
    let summary = try result.record(result.lines.last)
    let findings = try #require(summary["findings"] as? [[String: Any]])
    #expect(result.code == 1, "\(result.errors)")
    #expect(findings.map { $0["signature"] as? String } == ["F-ee87c902"])
    #expect(summary["runs"] as? Int == 12)
    try workbench.expectReport(of: "part1.jsonl part2.jsonl", showing: "no-lost-update")
  }

  @Test(.needsAllFamilies) func `a shard serves as a baseline`() throws {
    try workbench.expectOngoing(
      "F-ee87c902", in: "mine.json5 --seed 1 --runs 12", baseline: "part1.jsonl")
  }

  @Test func `its scenario of an external program is read`() throws {
    let result = try workbench.orrery("run echo.json5")
    #expect(result.errors.contains("--allow") && !result.errors.contains("echo.json5:"))
  }
}

import Foundation
import Testing

/// The files that e9be9229 stored mean what they meant to its program.
@Suite struct SecondReleaseTests {
  private static let capsules = Release.e9be9229.storedFiles.filter { $0.hasSuffix(".capsule") }
  private let workbench: Workbench

  init() throws { workbench = try Release.e9be9229.workbench() }

  @Test func `every frozen file has a test here`() {
    let others = Release.e9be9229.storedFiles.filter { !Self.capsules.contains($0) }
    #expect(Self.capsules.count == 8)
    #expect(others == ["echo.json5", "mine.json5", "part1.jsonl", "part2.jsonl"])
  }

  @Test(.needsAllFamilies) func `capsules repeat their runs and their violations`() throws {
    for path in Self.capsules {
      let text = try workbench.read(path)
      let digest = try #require(text.firstMatch(of: /digest: "(\w+)"/)).1
      let property = try #require(text.firstMatch(of: /property: "([\w-]+)"/)).1
      let report = try workbench.orrery("run \(path) --no-story --json").record()
      #expect(report["digest"] as? String == String(digest), "\(path)")
      let finding = report["finding"] as? [String: Any]
      #expect(finding?["property"] as? String == String(property), "\(path)")
    }
  }

  @Test(.needsAllFamilies) func `its shards merge to the campaign that the scenario gives today`()
    throws
  {
    let summaries = try [
      "merge part1.jsonl part2.jsonl", "fuzz mine.json5 --seed 1 --runs 12 --no-story",
    ].map { line in
      let result = try workbench.orrery("\(line) --json")
      #expect(result.code == 1, "\(result.errors)")
      return try result.record(result.lines.last)
    }
    for summary in summaries {
      let findings = try #require(summary["findings"] as? [[String: Any]])
      #expect(findings.map { $0["signature"] as? String } == ["F-ee87c902"])
      #expect(summary["runs"] as? Int == 12)
    }
    #expect(summaries[0]["digest"] as? String == summaries[1]["digest"] as? String)
  }

  @Test func `its scenario of an external program is read`() throws {
    let result = try workbench.orrery("run echo.json5")
    #expect(result.errors.contains("--allow") && !result.errors.contains("echo.json5:"))
  }
}

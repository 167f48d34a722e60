import Foundation
import Testing

/// The files that 9a96c779 stored mean what they meant to its program; `ReleasedServerTests` runs its servers.
@Suite struct ThirdReleaseTests {
  @Test func `every stored file has a test`() {
    #expect(
      Release.v9a96c779.storedFiles == [
        "driver.py", "kafka.json5", "lost-write.capsule", "power-loss.json5", "producer.properties",
        "server.properties", "server.py", "servers.jsonl",
      ])
  }

  @Test(.needsAllFamilies) func `a scenario with Kafka's files takes their settings, and runs`()
    throws
  {
    let workbench = try Release.v9a96c779.workbench()
    let settings = try workbench.orrery("list settings kafka.json5 --plain").output
    #expect(settings.contains(/min\.insync\.replicas\t2\t.*server\.properties/), "\(settings)")
    #expect(settings.contains(/acks\t1\t.*producer\.properties/), "\(settings)")
    let report = try workbench.orrery("run kafka.json5 --no-story --json").record()
    #expect(report["verdict"] as? String == "valid")
  }

  @Test func `results of real servers give the summary of their campaign`() throws {
    let workbench = try Release.v9a96c779.workbench()
    let result = try workbench.orrery("merge servers.jsonl --json")
    let summary = try result.record(result.lines.last)
    #expect(result.code == 1)
    #expect(summary["digest"] as? String == "5f92a19958da388e")
    #expect(summary["runs"] as? Int == 3 && summary["events"] as? Int == 4_469)
    let findings = try #require(summary["findings"] as? [[String: Any]])
    #expect(findings.map { $0["signature"] as? String } == ["F-919d1b83"])
    #expect(findings.map { $0["runs"] as? Int } == [2])
    try workbench.expectReport(of: "servers.jsonl", showing: "linearizable")
  }

  @Test func `its examples of external programs are read`() throws {
    let workbench = try Release.v9a96c779.workbench()
    let paths = try workbench.shell("ls examples/servers/*/*.json5 examples/any-language/*.json5")
    #expect(paths.lines.count == 27)
    for path in paths.lines {
      let errors = try workbench.orrery("run \(path)").errors
      #expect(errors.contains("--allow") && !errors.contains(/\.json5:\d/), "\(errors)")
    }
  }
}

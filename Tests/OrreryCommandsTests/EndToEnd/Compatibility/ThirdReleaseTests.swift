import Foundation
import Testing

/// The files that 9a96c779 stored mean what they meant to its program; `ReleasedServerTests` runs its servers.
@Suite struct ThirdReleaseTests {
  @Test func `every frozen file has a test`() {
    #expect(
      Release.v9a96c779.storedFiles == [
        "driver.py", "kafka.json5", "lost-write.capsule", "power-loss.json5", "producer.properties",
        "server.properties", "server.py", "servers.jsonl",
      ])
  }

  /// The released run had eligible leader replicas, which is right only for Kafka 4.1 and later.
  @Test(
    .needsAllFamilies, arguments: [("?version=4.1", "82b272d173d59086"), ("", "bfe80abb0535c824")])
  func `a scenario with Kafka's files repeats its run`(override: String, digest: String) throws {
    let report = try Release.v9a96c779.workbench()
      .orrery("run kafka.json5\(override) --seed 1 --no-story --json").record()
    #expect(report["digest"] as? String == digest)
    #expect(report["verdict"] as? String == "valid")
  }

  @Test func `results of real servers give the summary of their campaign`() throws {
    let result = try Release.v9a96c779.workbench().orrery("merge servers.jsonl --json")
    let summary = try result.record(result.lines.last)
    #expect(result.code == 1)
    #expect(summary["digest"] as? String == "5f92a19958da388e")
    #expect(summary["runs"] as? Int == 3 && summary["events"] as? Int == 4_469)
    let findings = try #require(summary["findings"] as? [[String: Any]])
    #expect(findings.map { $0["signature"] as? String } == ["F-919d1b83"])
    #expect(findings.map { $0["runs"] as? Int } == [2])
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

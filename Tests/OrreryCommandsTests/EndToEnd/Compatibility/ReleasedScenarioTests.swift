import Foundation
import Testing

/// The scenarios of each release are read, and a sample runs; `scripts/checks/released-runs` runs all.
@Suite struct ReleasedScenarioTests {
  @Test(
    .needsAllFamilies,
    arguments: [
      (Release.dc912e9, 57, 57), (Release.b8dfd47, 282, 0), (Release.e9be9229, 701, 0),
      (Release.v9a96c779, 718, 0), (Release.ae69bd2b, 718, 0), (Release.v4f44580c, 718, 0),
    ])
  func `every scenario is read, and has a recorded run`(
    release: Release, scenarios: Int, warnings: Int
  ) throws {
    let list = try release.workbench().orrery("list --plain")
    #expect(list.code == 0, "\(list.errors)")
    #expect(list.lines.count == scenarios)
    #expect(list.errors.split(separator: "\n").count == warnings)
    let names = list.lines.map { String($0.prefix { $0 != "\t" }) }
    let recorded = try release.runs().map(\.scenario).filter { !$0.hasPrefix("examples/") }
    #expect(Set(names) == Set(recorded))
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      (Release.dc912e9, 15), (Release.b8dfd47, 45), (Release.e9be9229, 120),
      (Release.v9a96c779, 250),
      (Release.ae69bd2b, 400), (Release.v4f44580c, 500),
    ])
  func `a sample keeps its runs`(release: Release, step: Int) throws {
    let (workbench, runs) = (try release.workbench(), try release.runs())
    for run in stride(from: step / 2, to: runs.count, by: step).map({ runs[$0] }) {
      let report = try workbench.orrery("run \(run.scenario) --seed \(run.seed) --no-story --json")
        .record()
      #expect(report["digest"] as? String == run.digest, "\(run)")
      #expect(report["verdict"] as? String == run.verdict, "\(run)")
    }
  }

  @Test(arguments: [
    "run raft/steady?limits.events=200 --json",
    "fuzz raft/steady?limits.events=200 raft/steady?limits.events=300 --runs 4 --jobs 2 --json",
    "replay raft/steady?limits.events=200@1 --json",
  ])
  func `a command warns of the legacy spelling once, on stderr`(line: String) throws {
    let result = try Release.dc912e9.workbench().orrery(line)
    let warnings: [Substring] = result.errors.split(separator: "\n").filter {
      $0.contains("warning")
    }
    let expected: Substring = """
      Scenarios/raft/steady.json5:6:40: warning: deprecated spelling: \
      write system.roles={ server: 3 }; remove system.servers
      """
    #expect(warnings == [expected])
    #expect(!result.lines.isEmpty && !result.output.contains("deprecated"))
  }

  @Test(.needsAllFamilies) func `a legacy file is still judged by all that its checks stood for`()
    throws
  {
    let report = try Release.dc912e9.workbench()
      .orrery("run fencing/gc-pause-with-fencing?phases.chaos=100ms --no-story --json").record()
    let properties = try #require(report["properties"] as? [[String: Any]])
    let names = Set(properties.compactMap { $0["name"] as? String })
    #expect(names.isSuperset(of: ["linearizable", "no-lost-update", "progress", "no-stuck-lock"]))
  }

  @Test(.needsAllFamilies) func `a legacy file may give a recipe more storages than it uses`()
    throws
  {
    let settings = "system.servers=5&system.options.storages=2&limits.events=200"
    let result = try Release.dc912e9.workbench()
      .orrery("run fencing/leader-election?\(settings) --json")
    #expect(try result.record()["events"] as? Int == 200, "\(result.errors)")
  }

  @Test(.needsAllFamilies)
  func `a run of a legacy file shrinks to a capsule in the current spelling`() throws {
    let workbench = try Release.dc912e9.workbench()
    let shrunk = try workbench.orrery(
      "shrink fencing/defects/lock-no-fencing@0x5ff9e986f851b873 --for 300ms --jobs 1")
    try workbench.write(shrunk.output, to: "a.capsule")
    let replay = try workbench.orrery("replay a.capsule --json")
    #expect(try replay.record()["state"] as? String == "STILL FAILING", "\(shrunk.errors)")
    #expect(replay.errors.isEmpty)
  }

  @Test func `a study of a legacy file saves the run that the current spelling gives`() throws {
    let workbench = try Release.dc912e9.workbench()
    let commands = try String(
      contentsOf: Release.folder.appending(path: "b8dfd47/study.txt"), encoding: .utf8)
    _ = try workbench.orrery("study raft/steady@1", input: commands)
    let saved = try workbench.orrery("run study.json5 --no-story --json")
    #expect(try saved.record()["digest"] as? String == "d2b7f0f20f8afa2d")
    #expect(saved.errors.isEmpty)
  }
}

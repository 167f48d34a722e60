import Foundation
import TestKit
import Testing

/// The scenarios of each release are read, and a sample runs; an audit runs all.
@Suite struct ReleasedScenarioTests {
  /// The steps of docs/upgrading.md without which a released scenario opens, but has a finding.
  static let upgrades: [Substring: String] = [
    "queue-broker/in-order": "?system.options.single_active_consumer=true"
  ]

  @Test(
    .needsAllFamilies,
    arguments: [
      (Release.dc912e9, 57, 15), (Release.b8dfd47, 282, 45), (Release.e9be9229, 701, 120),
      (Release.v9a96c779, 718, 250), (Release.ae69bd2b, 718, 400), (Release.v4f44580c, 718, 500),
      (Release.v3d23df12, 719, 300),
    ])
  func `every scenario is read, and a sample runs`(release: Release, count: Int, step: Int) throws {
    let workbench = try release.workbench()
    let list = try workbench.orrery("list --plain")
    let isLegacy = release.description == Release.dc912e9.description
    #expect(list.code == 0, "\(list.errors)")
    #expect(list.errors.split(separator: "\n").count == (isLegacy ? count : 0))
    try #require(list.lines.count == count)
    let step = isAuditing ? 1 : step
    for index in stride(from: step / 2, to: count, by: step) {
      let name = list.lines[index].prefix { $0 != "\t" }
      let result = try workbench.orrery("run \(name)\(Self.upgrades[name] ?? "") --no-story --json")
      let report = try result.record()
      #expect(result.code <= 2 && report["events"] as? Int ?? 0 > 0, "\(name): \(result.errors)")
      if try !workbench.read("Scenarios/\(name).json5").contains("expect:") {
        #expect(report["finding"] is NSNull, "\(name)")
      }
    }
  }

  /// 0.1.0 has these scenarios of the preview in the current spelling.
  @Test(.needsAllFamilies) func `a legacy file gives the run of its twin in the current spelling`()
    throws
  {
    let (legacy, current) = (try Release.dc912e9.workbench(), try Release.b8dfd47.workbench())
    for name in [
      "raft/steady", "fencing/barrier", "fencing/client-crash", "fencing/gc-pause-with-fencing",
      "fencing/leader-election", "fencing/redlock-clock-jump", "fencing/defects/stale-plan-apply",
    ] {
      let digests = try [legacy, current].map { workbench in
        let report = try workbench.orrery("run \(name)?limits.events=3000 --no-story --json")
        return try #require(try report.record()["digest"] as? String)
      }
      #expect(digests[0] == digests[1], "\(name)")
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
    let name = "fencing/defects/lock-no-fencing"
    let found = try workbench.orrery(
      "fuzz \(name) --seed 1 --runs 200 --jobs 1 --max-failures 1 --no-story --plain")
    let seed = try #require(found.output.firstMatch(of: /0x[0-9a-f]+/)).0
    let shrunk = try workbench.orrery("shrink \(name)@\(seed) --for 300ms --jobs 1")
    try workbench.write(shrunk.output, to: "a.capsule")
    let replay = try workbench.orrery("replay a.capsule --json")
    #expect(try replay.record()["state"] as? String == "STILL FAILING", "\(shrunk.errors)")
    #expect(replay.errors.isEmpty)
  }

  @Test func `a study of a legacy file saves the run that the current spelling gives`() throws {
    let commands = try String(
      contentsOf: Release.folder.appending(path: "b8dfd47/study.txt"), encoding: .utf8)
    let digests = try [Release.dc912e9, Release.b8dfd47].map { release in
      let workbench = try release.workbench()
      try? FileManager.default.removeItem(at: workbench.folder.appending(path: "study.json5"))
      _ = try workbench.orrery("study raft/steady@1", input: commands)
      let saved = try workbench.orrery("run study.json5 --no-story --json")
      #expect(saved.errors.isEmpty)
      return try #require(try saved.record()["digest"] as? String)
    }
    #expect(digests[0] == digests[1])
  }
}

import Foundation
import Testing

/// Capsules that are kept in `traces/`, and what campaigns and other verbs make of them.
@Suite struct RegressionTests {
  private static let scenario = "raft/defects/raft-ack-before-fsync"
  private static let capsule = Result { try Workbench().orrery("shrink \(scenario)@0x3 -q").output }
  private let workbench: Workbench

  /// Keeps a failing capsule under the name of a scenario that is clean.
  init() throws {
    workbench = try Workbench()
    try workbench.write(Self.capsule.get(), to: "traces/a.capsule")
    try workbench.edit("traces/a.capsule", "name: \"\(Self.scenario)", "name: \"raft/steady")
  }

  @Test func `a capsule is replayed first whatever the settings, and fails by the policy`() throws {
    #expect(try workbench.orrery("fuzz raft/steady --runs 1 --early-stop").code == 1)
    #expect(try workbench.orrery("fuzz raft/steady --runs 1 --fail-on none").code == 0)
  }

  @Test func `a campaign needs no folder of capsules`() throws {
    try FileManager.default.removeItem(at: workbench.folder.appending(path: "traces"))
    #expect(try workbench.orrery("fuzz raft/steady --runs 1").code == 0)
  }

  @Test func `a stale capsule is not passed over in silence`() throws {
    try workbench.edit("traces/a.capsule", "phases:", "fases:")
    let result = try workbench.orrery("fuzz raft/steady --runs 1")
    #expect(result.code == 2 && result.output.contains("STALE"))
  }

  @Test func `every report of a campaign has the capsule that fails`() throws {
    let result = try workbench.start(
      "fuzz raft/steady --runs 1 --junit junit.xml --sarif a.sarif",
      environment: ["GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": "summary.md"]
    ).result()
    #expect(result.errors.contains("::error file=traces/a.capsule"))
    for report in ["junit.xml", "a.sarif", "summary.md"] {
      #expect(try workbench.read(report).contains("a.capsule"), "\(report)")
    }
  }

  @Test func `a capsule outlives its scenario, and a generator that draws everything otherwise`()
    throws
  {
    try FileManager.default.removeItem(at: workbench.folder.appending(path: "Scenarios"))
    // Every draw is a function of the seed: no change of the generator can change more than this.
    let text = try workbench.read("traces/a.capsule")
      .replacing(/seed: "0x\w+"/, with: "seed: \"0xabc\"")
      .replacing(/build: "[^"]+"/, with: "build: \"earlier\"")
    try workbench.write(text, to: "traces/a.capsule")
    let result = try workbench.orrery("replay traces --json")
    #expect(try result.record()["state"] as? String == "STILL FAILING")
    #expect(result.output.contains("in another run than recorded by build earlier"))
  }

  @Test func `a capsule names a run to the verbs that take one`() throws {
    #expect(try workbench.orrery("replay traces/a.capsule --log").output.contains("n1 starts"))
    #expect(
      try workbench.orrery("replay traces/a.capsule --expect-digest 0123456789abcdef").code == 3)
    let diff = try workbench.orrery("diff traces/a.capsule raft/steady@1 --json")
    let own = try #require(diff.record()["only_left"] as? [String])
    #expect(own.contains(#"system.defects=["raft-ack-before-fsync"]"#))
  }

  @Test(.slowInDebug)
  func `findings are made small without their stories, and listed`() throws {
    let result = try workbench.orrery(
      "fuzz \(Self.scenario) --seeds 3..3 --shrink 200ms --no-story --json")
    let signature = try #require(result.output.firstMatch(of: /F-\w{8}/)).output
    #expect(try workbench.read(".orrery/failures/\(signature).capsule").contains("capsule:"))
    #expect(try workbench.orrery("list failures --plain").output.hasPrefix(signature))
  }

  @Test func `why asks about a fault to which no chain of events leads back`() throws {
    let step = #"[{at:"1ms",for:"0ms",do:"clock-step",node:"n1",step:"1ms"}]"#
    let result = try workbench.orrery("why \(Self.scenario)?faults={script:\(step)}@0x3 --json")
    #expect(result.output.contains("the wall clock of n1 steps"))
  }
}

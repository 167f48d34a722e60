import Foundation
import Testing

/// `orrery shrink`, and `orrery replay` of what it makes.
@Suite struct CapsuleTests {
  private let workbench: Workbench
  private let run = "raft/defects/raft-ack-before-fsync@0x3"

  init() throws { workbench = try Workbench() }

  /// Shrinks for a moment: enough to have something worth keeping.
  private func capsule() throws -> String {
    let result = try workbench.orrery("shrink \(run) --for 4s -q")
    #expect(result.code == 0)
    return result.output
  }

  @Test func `a run that was only cut off is not taken for a small one`() throws {
    // On the way there are runs that show it, go on for long, and are cut off by the search.
    let run = "raft/defects/raft-local-leader-read@0xffc19a74ff8d1b0f"
    let result = try workbench.orrery("shrink \(run) --for 4s -q")
    #expect(result.code == 0, "\(result.errors)")
  }

  @Test(.slowInDebug)
  func `a capsule outlives the bug that it keeps`() throws {
    let text = try capsule()
    try workbench.write(text, to: "a.capsule")
    let failing = try workbench.orrery("replay a.capsule --no-story")
    #expect(failing.code == 1)
    #expect(failing.output.hasPrefix("STILL FAILING"))
    let mended = text.replacing(/defects: \[[^\]]*\],?/, with: "")
    try workbench.write(mended, to: "b.capsule")
    let fixed = try workbench.orrery("replay b.capsule")
    #expect(fixed.code == 0)
    #expect(fixed.output.hasPrefix("FIXED"))
  }

  @Test(.slowInDebug)
  func `a capsule keeps its known bug and the option that the bug ignores`() throws {
    let bug = "raft/defects/raft-lease-no-drift-bound"
    let found = try workbench.orrery("fuzz \(bug) --seed 1 --max-failures 1 --no-story --plain -q")
    let seed = try #require(found.output.firstMatch(of: /0x[0-9a-f]+/)).0
    let text = try workbench.orrery("shrink \(bug)@\(seed) --for 3s -q").output
    #expect(text.contains("defects: ") && text.contains("max_clock_drift_ppb"), "\(text)")
  }

  @Test func `a small run becomes a scenario that campaigns search`() throws {
    let result = try workbench.orrery("shrink \(run) --for 2s -q --emit scenario")
    #expect(!result.output.contains("capsule:"))
    try workbench.write(result.output, to: "small.json5")
    let campaign = try workbench.orrery("fuzz small.json5 --runs 300 --no-story --json -q")
    #expect(try campaign.record(campaign.lines.last)["verdict"] as? String == "invalid")
  }

  @Test(.needsAllFamilies) func `a small run becomes a test that compiles`() throws {
    let result = try workbench.orrery("shrink \(run) --for 2s -q --emit swift-test")
    try workbench.write(result.output, to: "Tests.swift")
    let compiler = Process()
    compiler.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    let modules = Workbench.debugProgram.deletingLastPathComponent().appending(path: "Modules").path
    let file = workbench.folder.appending(path: "Tests.swift").path
    let targets = [
      "Programs/CSupervisor", "CommandLine/OrreryExamples", "Engine/OrreryPageScripts",
    ]
    let headers = targets.flatMap {
      ["-I", Workbench.repository.appending(path: "Sources/\($0)/include").path]
    }
    compiler.arguments =
      ["swiftc", "-typecheck", "-parse-as-library", "-I", modules, file] + headers
    try compiler.run()
    compiler.waitUntilExit()
    #expect(compiler.terminationStatus == 0, "\(result.output)")
  }

  @Test func `what nobody understands any more is stale, and says why`() throws {
    try workbench.write(try capsule().replacing("\"raft\"", with: "\"rfat\""), to: "a.capsule")
    let stale = try workbench.orrery("replay a.capsule")
    #expect(stale.code == 2)
    #expect(stale.output.hasPrefix("STALE"))
    #expect(stale.output.contains("did you mean"))
  }

  @Test func `a run that breaks nothing cannot be made smaller`() throws {
    let result = try workbench.orrery("shrink raft/steady@1")
    #expect(result.code == 2)
    #expect(result.errors.contains("violates no property"))
  }
}

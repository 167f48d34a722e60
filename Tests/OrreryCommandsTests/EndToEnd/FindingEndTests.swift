import Foundation
import Testing

/// What a person sees of a finding: its last screen, its cycle, and which faults it needs.
@Suite struct FindingEndTests {
  private static let scenario = "raft/defects/raft-stale-vote-reply"
  private static let seed = "0x146e44ff5125787f"
  private static let anomaly = "transactions/replica-anomaly@0x46c8e3d287eebe17"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test(
    .slowInDebug,
    arguments: [
      "run \(scenario) --seed \(seed)", "replay \(scenario)@\(seed)", "explain \(scenario)@\(seed)",
      "fuzz \(scenario) --seeds \(seed)..\(seed)",
    ])
  func `a finding ends with its headline and its replay command`(line: String) throws {
    let end = Array(try workbench.orrery(line).lines.suffix(4))
    #expect(end[0].hasPrefix("IN SHORT"))
    #expect(end[1] == "  n2 leads term 5 without entry 1, which n3 committed in term 4.")
    #expect(end[3] == "  replay   orrery replay \(Self.scenario)@\(Self.seed)")
  }

  @Test(.needsAllFamilies) func `several findings end with a list that fits a screen`() throws {
    let names = ["dirty-read", "dirty-write", "lost-update", "phantom", "read-skew", "write-skew"]
    let scenarios = names.map { "transactions/\($0)" }.joined(separator: " ")
    let lines = try workbench.orrery("fuzz \(scenarios) --seed 1 --runs 6 --jobs 1 --no-story")
      .lines
    let end = lines.drop { !$0.hasPrefix("IN SHORT") }
    #expect(end.first?.hasSuffix("6 distinct failures") == true)
    #expect(end.count { $0.hasPrefix("    orrery replay transactions/") } == 5)
    #expect(end.last == "  and 1 more: orrery list failures")
    #expect(end.map { ($0.count + 79) / 80 }.reduce(0, +) < 24)
  }

  @Test(.slowInDebug)
  func `an isolation anomaly shows its cycle, and no transaction outside it`() throws {
    let output = try workbench.orrery("explain \(Self.anomaly)").output
    #expect(
      output.contains(
        "  +-> T232 of n3\n  |   | rw: T232 did not see the write of key 12 by T234\n"))
    #expect(Set(output.matches(of: /T\d+/).map(\.output)) == ["T232", "T234", "T238"])
    #expect(!output.contains("[:"))
    let page = try workbench.orrery("report \(Self.anomaly) -o -").output
    let chart = try #require(page.range(of: "A dependency cycle of 3 transactions"))
    #expect(page[chart.upperBound...].contains("<div class=\"lab\""))
  }

  @Test(.slowInDebug)
  func `a loss that a partition causes is not mistaken for one that needs no fault`() throws {
    let report = try Release.v4f44580c.workbench()
      .orrery("explain examples/orders.json5@0xffc19a74ff8d1b0f --json").record()
    let needed = (report["story"] as? [String: Any])?["needed"] as? [String: Any]
    let summary = try #require(needed?["summary"] as? String)
    #expect(!summary.contains("without any") && !summary.contains("No fault is needed"))
  }

  @Test func `a counterexample shows a set of nodes by their names`() throws {
    let result = try workbench.orrery("exhaust two-phase-commit --defect commits-before-sync")
    #expect(result.output.contains("n1 changes voters from none to {n2}."))
  }
}

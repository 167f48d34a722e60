import Foundation
import Testing

/// The reports of a campaign agree with its exit code, and quote inputs as text.
@Suite struct CampaignReportTests {
  private static let defect = "raft/defects/raft-ack-before-fsync"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// Runs a command as a job on GitHub that asks for every report.
  private func job(_ line: String) throws -> Workbench.Result {
    try workbench.start(
      "\(line) --junit a.xml --sarif a.sarif --output a.html",
      environment: ["GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": "summary.md"]
    ).result()
  }

  @Test(arguments: [
    ("merge 1.jsonl", "not here: 2/2"),
    (#"fuzz raft/steady?faults={crash:{every:"1000h",lasts:["1ms","2ms"]}} --runs 1"#, "never hit"),
    (
      "fuzz raft/steady raft/steady?clients.keys=1 --runs 1", "no run of raft/steady?clients.keys=1"
    ),
  ])
  func `an inconclusive campaign is an error in every report`(line: String, gap: String) throws {
    _ = try workbench.orrery("fuzz raft/steady --seed 1 --runs 2 --part 1/2 --results 1.jsonl")
    let result = try job(line + " --json")
    #expect(result.code == 2 && result.errors.contains("::error title=inconclusive campaign::"))
    #expect(try result.record(result.lines.last)["verdict"] as? String == "unknown")
    #expect(try workbench.read("a.xml").contains(#"errors="1""#))
    #expect(try workbench.read("a.sarif").contains(#""executionSuccessful":false"#))
    let plain = try workbench.orrery(line + " --plain")
    #expect(plain.code == 2 && plain.output.isEmpty && plain.errors.contains(gap))
    for report in ["a.xml", "a.sarif", "a.html", "summary.md"] {
      #expect(try workbench.read(report).contains(gap), "\(report)")
    }
  }

  @Test func `a known finding is no error under --fail-on new`() throws {
    let line = "fuzz \(Self.defect) --seeds 3..3 --no-story"
    #expect(try workbench.orrery("\(line) --results old.jsonl").code == 1)
    let result = try job("\(line) --baseline old.jsonl --fail-on new")
    #expect(result.code == 0 && !result.errors.contains("::error"))
    let (xml, sarif) = (try workbench.read("a.xml"), try workbench.read("a.sarif"))
    #expect(xml.contains(#"failures="0" errors="0""#) && xml.contains(#"message="known: "#))
    #expect(sarif.contains(#""baselineState":"unchanged","level":"warning""#))
    #expect(try workbench.read("summary.md").contains("0 new, 1 known"))
  }

  @Test func `a path is quoted in commands, and relative and encoded in SARIF`() throws {
    try workbench.write(workbench.read("Scenarios/\(Self.defect).json5"), to: "é's#1%.json5")
    let path = workbench.folder.path + "/é's#1%.json5"
    let result = try job("fuzz \(path) --seeds 3..3 --no-story")
    #expect(result.output.contains("replay '\(workbench.folder.path)/é'\\''s#1%.json5@0x3'"))
    #expect(result.errors.contains("::error file=é's#1%25.json5,"))
    let sarif = try workbench.read("a.sarif")
    for part in [#""uri":"%C3%A9%27s%231%25.json5""#, "primaryLocationLineHash", "fullDescription"]
    {
      #expect(sarif.contains(part))
    }
  }

  @Test func `a name with a control character is refused, and other texts are escaped`() throws {
    let path = "Scenarios/raft/steady.json5"
    try workbench.edit(path, "summary: \"", #"summary: "\u001b[2J\n::error::x ##[error]x "#)
    try workbench.edit(path, "name: \"", "name: \"::error::")
    for line in [
      "list", "run raft/steady", "run raft/steady?x\n::y=1",
    ] {
      let result = try workbench.orrery(line)
      let text = "\n" + result.output + result.errors
      #expect(!text.contains(/\u{1B}|\n\s*::|##\[/) && text.contains("\\u003a:"), "\(line)")
    }
    try workbench.edit(path, "name: \"", #"name: "a\n"#)
    let refused = try workbench.orrery("fuzz raft/steady --runs 1")
    #expect(refused.code == 65 && refused.errors.contains("control character U+000A"))
  }

  @Test(.needsAllFamilies)
  func `a campaign says what is not promised, and that acknowledged data was lost`() throws {
    try workbench.write(
      """
      { orrery: 1, name: "dark", summary: "Every broker loses power before it flushes.",
        system: { protocol: "log-broker", roles: { broker: 3, controller: 1 },
          options: { flush: "in-background", flush_interval: "1m" } },
        clients: { workload: "log", count: 2, consumers: 1, operations: 300 },
        faults: { script: [\(
          (1...3).map { #"{ at: "700ms", for: "100ms", do: "power-loss", node: "n\#($0)" }"# }
            .joined(separator: ", "))] },
        phases: { chaos: "1s", quiet: "3s" } }
      """, to: "dark.json5")
    let result = try job("fuzz dark.json5 --seeds 1..1 --results a.jsonl")
    #expect(result.output.contains("acknowledged data lost in 1"))
    #expect(result.output.contains("\noutage      longest "))
    let (sentence, row) = ("lost acknowledged data", "in 1 of 1 run, allowed by flush: ")
    for (report, loss) in [
      ("a.xml", sentence), ("a.sarif", sentence), ("a.html", row), ("summary.md", row),
    ] {
      let text = try workbench.read(report)
      #expect(text.contains("not promised") && text.contains(loss), "\(report)")
    }
    let summary = try workbench.orrery("merge a.jsonl --json").record()
    let properties = try #require(summary["properties"] as? [[String: Any]])
    let survives = try #require(properties.first { $0["name"] as? String == "committed-survives" })
    #expect(survives["standing"] as? String == "not-promised")
    #expect((survives["waivers"] as? [String])?.isEmpty == false)
  }

  @Test func `released results claim no property as held`() throws {
    let result = try Release.b8dfd47.workbench().orrery("merge part1.jsonl part2.jsonl --json")
    let summary = try result.record(result.lines.last)
    let standings = (summary["properties"] as? [[String: Any]])?.compactMap {
      $0["standing"] as? String
    }
    #expect(Set(standings ?? []) == ["violated", "unknown"])
    #expect(summary["untallied_runs"] as? Int == 12)
  }
}

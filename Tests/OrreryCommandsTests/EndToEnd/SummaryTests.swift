import Testing

/// Summaries begin with what happened to the data, and fold what only the system's authors read.
@Suite struct SummaryTests {
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  /// The output as one line, wherever it was wrapped.
  private func words(_ line: String) throws -> String {
    try workbench.orrery(line).output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test(.needsAllFamilies) func `a clean run fits a screen, and lists its invariants when asked`()
    throws
  {
    let brief = try workbench.start("run derived-data/steady", environment: ["COLUMNS": "80"])
      .result()
    let lines = brief.output.split(separator: "\n", omittingEmptySubsequences: false)
    #expect(lines.count <= 24 && lines.allSatisfy { $0.count <= 80 }, "\(brief.output)")
    #expect(
      lines[1...5].map { $0.split(separator: " ")[0] }
        == ["lost", "duplicated", "reordered", "stale", "outage"])
    #expect(brief.output.contains(/\d+ held: log, progress and \d+ invariants/))
    #expect(try words("run derived-data/steady --properties").contains("log-equal-logs ok"))
  }

  @Test(
    .needsAllFamilies,
    arguments: [
      ("run raft/steady", "stale none (checked by linearizable)"),
      ("replay raft/steady@1", "lost, duplicated, reordered: not counted"),
      ("run dynamo/steady", "stale none (checked by linearizable)"),
      ("run dynamo/steady?check.always=[]", "stale not counted; allowed by versions: "),
      (
        "run raft/defects/raft-ack-before-fsync --seed 0xf332ebe51dc1fa33 --no-story",
        "lost, duplicated, reordered, stale: not ruled out"
      ),
      (
        "run queue-broker/exhibits/autoheal --seed 2 --no-story",
        "lost yes, violating total-queue"
      ),
    ])
  func `each row says what its check can tell`(line: String, row: String) throws {
    let text = try words(line)
    #expect(text.contains(row), "\(text)")
  }

  @Test(.needsAllFamilies) func `faults at many roles are added up unless they are asked for`()
    throws
  {
    let line = "run derived-data/swarm?phases.chaos=1500ms&limits.events=6000"
    #expect(try words(line).contains(/by role server \d+, coordinator \d+,/))
    #expect(try words(line + " --properties").contains("by role server: "))
  }

  @Test(.needsAllFamilies)
  func `a cause has the product's name, also after a merge without the scenario`() throws {
    try workbench.write(
      """
      { orrery: 1, name: "orders", summary: "A leader is cut off while it acknowledges alone.",
        settings: { "kafka-producer": { acks: 1, "request.timeout.ms": 200 } },
        system: { protocol: "log-broker", roles: { broker: 3, controller: 1 } },
        clients: { workload: "log", count: 3, consumers: 1 },
        faults: { partition: { every: "500ms", lasts: ["200ms", "700ms"] } },
        phases: { chaos: "2s", quiet: "2s" } }
      """, to: "orders.json5")
    let campaign = try words("fuzz orders.json5 --runs 1 --seed 1 --jobs 1 --results r.jsonl")
    #expect(try workbench.orrery("fuzz orders.json5 --runs 1 --seed 1 --jobs 1 --json").code == 0)
    try workbench.write("", to: "orders.json5")
    for text in [campaign, try words("merge r.jsonl --output p.html")] {
      #expect(
        text.contains(#"lost in 1 of 1 run, allowed by acks: "leader" (acks=1) orrery replay"#),
        "\(text)")
      #expect(
        text.contains(
          /outage longest [\d.]+ m?s for all operations from [\d.]+ m?s on, during partition/))
    }
    #expect(try workbench.read("p.html").contains("(acks=1)"))
  }
}

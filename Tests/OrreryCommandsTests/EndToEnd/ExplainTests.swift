import Foundation
import Testing

#if canImport(FoundationXML)
  import FoundationXML
#endif

/// `orrery explain`: what is wrong, as deep as somebody wants to know.
@Suite struct ExplainTests {
  private static let run = "raft/defects/raft-stale-vote-reply@0x146e44ff5125787f"
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  @Test func `a sentence says what is wrong and nothing else`() throws {
    let result = try workbench.orrery("explain \(Self.run) --depth sentence")
    #expect(result.code == 0)
    #expect(result.output == "n2 leads term 5 without entry 1, which n3 committed in term 4.\n")
  }

  @Test(.slowInDebug)
  func `steps say which rules each event has tested, and which one it broke`() throws {
    let story = try workbench.orrery("explain \(Self.run)").output
    let steps = try workbench.orrery("explain \(Self.run) --depth steps").output
    #expect(story.contains("WHAT HAPPENED") && !story.contains("EVERY STEP"))
    #expect(steps.hasPrefix(story.prefix(200)))
    let parts = steps.split(separator: "EVERY STEP, AND THE RULES THAT IT TESTED")
    let end = try #require(parts.last)
    #expect(parts.count == 2 && end.contains("        holds: "))
    #expect(end.split(separator: "BROKEN: ").count == 2)
    // Every rule that is named is also stated.
    for match in end.matches(of: /(?m)(?:holds|BROKEN): (.+)$/) {
      for rule in match.1.split(separator: ", ") { #expect(end.contains("\n  \(rule): ")) }
    }
  }

  @Test func `a history is explained by the smallest part that is impossible`() throws {
    try workbench.write(
      """
      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 1}
      {:process 0, :type :invoke, :f :write, :value 2}
      {:process 0, :type :ok, :f :write, :value 2}
      {:process 1, :type :invoke, :f :read, :value nil}
      {:process 1, :type :ok, :f :read, :value 1}

      """, to: "h.edn")
    let result = try workbench.orrery("explain h.edn --model cas-register")
    #expect(result.code == 0)
    #expect(result.output.contains("process 1 read -> 1"))
    #expect(result.output.contains("process 0 write 2"))
  }

  @Test func `a finding of a campaign is a name for its run`() throws {
    let campaign = try workbench.orrery(
      "fuzz raft/defects/raft-stale-vote-reply --seeds 0x146e44ff5125787f..0x146e44ff5125787f "
        + "--no-story -q --json")
    let finding = try campaign.record(campaign.lines.first { $0.contains("\"F-") })
    let signature = try #require(finding["signature"] as? String)
    let explained = try workbench.orrery("explain \(signature) --depth sentence")
    #expect(explained.output == "n2 leads term 5 without entry 1, which n3 committed in term 4.\n")
    let unknown = try workbench.orrery("explain F-00000000")
    #expect(unknown.code == 65)
    #expect(unknown.errors.contains("no campaign in this folder has found F-00000000"))
  }

  @Test(.slowInDebug)
  func `the picture of a story is drawn as well, and the manual shows one`() throws {
    let run = "raft/defects/raft-stale-vote-reply@0x1275be30116e7278"
    let result = try workbench.orrery("explain \(run) --svg story.svg")
    #expect(result.output.contains("\nwrote story.svg\n"))
    let picture = try workbench.read("story.svg")
    let shown = Workbench.repository.appending(path: "docs/images/stale-vote-reply.svg")
    #expect(picture == (try String(contentsOf: shown, encoding: .utf8)), "orrery explain \(run)")
    #expect(picture.hasPrefix("<svg ") && picture.hasSuffix("</svg>\n"))
    #expect(picture.contains("VIOLATION") && picture.contains(">n1</text>"))
    #expect(XMLParser(data: Data(picture.utf8)).parse())
  }

  @Test func `where nothing is violated there is nothing to explain`() throws {
    let result = try workbench.orrery("explain raft/steady@1")
    #expect(result.code == 2)
    #expect(result.output.hasPrefix("Nothing is violated in raft/steady@"))
  }
}

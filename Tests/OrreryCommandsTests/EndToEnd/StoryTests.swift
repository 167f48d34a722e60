import Foundation
import Testing

/// How commands end a finding with its story, from outside.
@Suite struct StoryTests {
  private static let scenario = "raft/defects/raft-stale-vote-reply"
  private static let seed = "0x146e44ff5125787f"
  private static let run = "run \(scenario) --seed \(seed)"
  private static let sections = [
    "\nn2 leads term 5 without entry 1, which n3 committed in term 4.\n", "\nWHAT HAPPENED\n",
    "\nWHY THIS IS WRONG  ",
    "\nNEEDED FOR THE FAILURE  ", "\nIN A PICTURE\n", "VIOLATION",
  ]
  private let workbench: Workbench

  init() throws { workbench = try Workbench() }

  private func isInOrder(_ parts: [String], in text: String) -> Bool {
    var rest = text[...]
    for part in parts {
      guard let range = rest.range(of: part) else { return false }
      rest = rest[range.upperBound...]
    }
    return true
  }

  @Test(
    arguments: ["replay \(scenario)@\(seed)"]
      + ifSlowIsWanted(["fuzz \(scenario) --seeds \(seed)..\(seed)"]))
  func `a finding ends with its story, and with the command that repeats it`(line: String) throws {
    let result = try workbench.orrery(line)
    #expect(result.code == 1)
    #expect(isInOrder(Self.sections, in: result.output), "\(result.output)")
    #expect(result.output.contains("orrery replay \(Self.scenario)@\(Self.seed)"))
    for line in result.lines where !line.contains("@0x") { #expect(line.count <= 80, "\(line)") }
    #expect(result.output.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7F || $0 == 0x0A })
  }

  @Test(arguments: ["--no-story", "-q"])
  func `a story that is not wanted is not told`(option: String) throws {
    for line in [Self.run, "fuzz \(Self.scenario) --seeds \(Self.seed)..\(Self.seed)"] {
      let text = try workbench.orrery("\(line) \(option)")
      #expect(text.code == 1)
      #expect(!text.output.contains("WHAT HAPPENED"))
    }
    let report = try workbench.orrery("\(Self.run) \(option) --json").record()
    #expect(report["story"] is NSNull)
  }

  @Test(.slowInDebug)
  func `a picture that is not wanted is not drawn, and a width is kept`() throws {
    let result = try workbench.orrery("\(Self.run) --no-diagram --width 60")
    #expect(isInOrder(Array(Self.sections[1...3]), in: result.output))
    #expect(!result.output.contains("IN A PICTURE"))
    let story =
      result.output.drop { $0 != "\n" }.split(separator: "\nn2 leads term 5 without").last ?? ""
    for line in story.split(separator: "\n") where !line.contains("@0x") {
      #expect(line.count <= 60, "\(line)")
    }
  }

  @Test(.slowInDebug)
  func `machines get the same story as data`() throws {
    let report = try workbench.orrery("\(Self.run) --json").record()
    let story = try #require(report["story"] as? [String: Any])
    #expect(
      story.keys.sorted() == [
        "clients", "diagram", "faults", "happened", "headline", "is_cut", "needed", "property",
        "roles", "why",
      ])
    #expect(
      story["headline"] as? String
        == "n2 leads term 5 without entry 1, which n3 committed in term 4.")
    let needed = try #require(story["needed"] as? [String: Any])
    let trials = try #require(needed["alone"] as? [[String: Any]])
    #expect(trials.allSatisfy { $0["with"] is Int && $0["without"] is Int && $0["role"] is String })
    #expect(needed["untried"] as? Int == 0)
    let diagram = try #require(story["diagram"] as? [String: Any])
    #expect((diagram["lanes"] as? [String])?.sorted() == ["n1", "n2", "n3"])
    let plain = try workbench.orrery("\(Self.run) --plain").lines.filter {
      $0.contains("\tstory\t")
    }
    #expect(
      plain.contains(
        "\(Self.seed)\tstory\theadline\t\tn2 leads term 5 without entry 1, which n3 committed in term 4."
      ))
    #expect(
      plain.allSatisfy { $0.split(separator: "\t", omittingEmptySubsequences: false).count == 5 })
  }

  @Test(.needsAllFamilies, .slowInDebug)
  func `the doctor tells whether a story shows the planted defect at work`() throws {
    let shown = try workbench.orrery("doctor stories \(Self.scenario)@\(Self.seed)")
    #expect(shown.code == 0 && shown.output.contains("the defect acts in one of"))
    // This defect picks the topology, so no event can show it.
    let hidden = try workbench.orrery(
      "doctor stories derived-data/defects/dual-write-race@0x46c8e3d287eebe17")
    #expect(hidden.code == 2 && hidden.output.contains("acts before the first event"))
    #expect(try workbench.orrery("doctor stories raft/steady@0x1").code == 65)
    let early = try workbench.orrery("doctor stories \(Self.scenario)?check.early_stop=true@0x1")
    #expect(early.code == 65 && early.errors.contains("stops early"))
    #expect(try workbench.orrery("doctor stories raft/steady").code == 64)
    #expect(try workbench.orrery("doctor stories").code == 64)
  }

  @Test(.slowInDebug)
  func `a story is the same every time`() throws {
    let first = try workbench.orrery("\(Self.run) --json").output
    #expect(try workbench.orrery("\(Self.run) --json").output == first)
  }
}

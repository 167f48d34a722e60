import Determinism
public import Exploration
import Terminal

/// What a campaign found as one page for a browser, with a command to copy for everything that was found.
public struct CampaignPage {
  /// The page.
  public let html: String

  /// Makes the page; `command` is the one that made the campaign, `replay` the one that repeats the example
  /// of a group.
  public init(
    _ result: CampaignResult, command: String, replay: (CampaignResult.Group) -> String
  ) {
    let findings = result.groups.map { Self.finding($0, replay: replay($0)) }
    let effort = [
      TextLayout.counted(result.events, noun: "event"),
      "\(result.virtualTime.count / 1_000_000_000) s simulated",
      "digest \(Digest(resuming: result.digestSum))",
    ]
    html =
      HTMLPage(
        title: result.headline,
        headline: result.headline, holds: result.groups.isEmpty,
        facts: [
          effort.joined(separator: " &middot; "),
          HTMLPage.command(command),
        ],
        main: findings + [
          HTMLPage.section("What was judged", content: HTMLPage.table(Self.properties(of: result))),
          HTMLPage.section(
            "Where some run had to come", content: HTMLPage.table(Self.goals(of: result))),
          HTMLPage.section(
            "Faults that hit something", content: HTMLPage.table(Self.faults(of: result))),
        ]
      ).text
  }

  private static func finding(_ group: CampaignResult.Group, replay: String) -> String {
    let example = group.example
    let breach = example.breach.map { ["outside of what is promised: \($0)"] } ?? []
    let sightings = "\(TextLayout.counted(group.count, noun: "run")) of \(group.scenario)"
    let texts = [example.detail] + breach + [sightings]
    return HTMLPage.section(
      "\(example.signature) \(example.property): \(example.kind)",
      content: (texts.map(HTMLPage.escaped) + [HTMLPage.command(replay)]).map { "<p>\($0)</p>" }
        .joined(separator: "\n"))
  }

  private static func properties(of result: CampaignResult) -> [(kind: String, cells: [String])] {
    result.judged.map { judged in
      var broken: [String] = []
      for group in result.groups
      where group.scenario == judged.scenario && !broken.contains(group.example.property) {
        broken.append(group.example.property)
      }
      let others = judged.properties.filter { !broken.contains($0) }
      let holding = others.isEmpty ? [] : ["\(others.joined(separator: ", ")) held"]
      let violated = broken.isEmpty ? [] : ["\(broken.joined(separator: ", ")) violated"]
      return (
        kind: broken.isEmpty ? "holds" : "violated",
        cells: [judged.scenario, (violated + holding).joined(separator: "; ")]
      )
    }
  }

  private static func goals(of result: CampaignResult) -> [(kind: String, cells: [String])] {
    result.goals.map { goal in
      goal.runs > 0
        ? (kind: "holds", cells: [goal.name, TextLayout.counted(goal.runs, noun: "run")])
        : (kind: "violated", cells: [goal.name, "never reached"])
    }
  }

  private static func faults(of result: CampaignResult) -> [(kind: String, cells: [String])] {
    result.faults.filter { $0.count > 0 }.map {
      (kind: "holds", cells: [$0.name, TextLayout.grouped($0.count)])
    } + result.idleFaults.map { (kind: "violated", cells: [$0, "never hit anything"]) }
  }
}

extension CampaignResult {
  /// How much was found in how many runs.
  public var headline: String {
    let found = groups.count
    let head = found == 0 ? "no failures" : TextLayout.counted(found, noun: "distinct failure")
    return "\(head) in \(TextLayout.counted(runs, noun: "run"))"
  }
}

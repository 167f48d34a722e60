import Exploration
import ProtocolKit
import Terminal

/// The retry storms and leaks that have not failed their runs.
package struct WarningReport {
  /// The runs of a scenario with one kind of warning, with the first of them.
  struct Entry: Encodable {
    let scenario: String
    let runs: Int
    let seed: String
    let replay: String
    let first: RunWarning
  }

  /// Empty for a single run.
  private(set) var entries: [Entry] = []
  /// Sentences for people, some with the command that repeats their run.
  package private(set) var items: [(text: String, replay: String?)] = []

  init(_ outcome: Outcome) {
    for warning in outcome.runWarnings {
      add(warning, seenIn: "seed \(RunReport.seedText(outcome.seed))", replay: nil)
    }
    addAdvice(about: outcome.runWarnings)
  }

  package init(_ review: CampaignReview) {
    for judged in review.result.judged {
      for tally in judged.tally?.warnings ?? [] {
        let entry: Entry = Entry(
          scenario: judged.scenario, runs: tally.runs, seed: RunReport.seedText(tally.seed),
          replay: review.replayOfRun(judged.scenario, tally.seed), first: tally.first)
        entries.append(entry)
        let runs: String = TextLayout.counted(tally.runs, noun: "run")
        add(tally.first, seenIn: "\(runs), first in seed \(entry.seed)", replay: entry.replay)
      }
    }
    addAdvice(about: entries.map(\.first))
  }

  private mutating func add(_ warning: RunWarning, seenIn place: String, replay: String?) {
    let text: String = "\(warning.name.rawValue) in \(place): \(warning.detail)"
    items.append((PrintableText(text).description, replay))
  }

  private mutating func addAdvice(about warnings: [RunWarning]) {
    for name in RunWarning.Name.allCases where warnings.contains(where: { $0.name == name }) {
      items.append(("system.options.severity.\(name.rawValue)=fail makes that a finding", nil))
    }
  }
}

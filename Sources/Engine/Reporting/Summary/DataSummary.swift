import Determinism
import Exploration
import OrreryBase
import ProtocolKit
import Terminal

/// What a summary of data begins with: lost, duplicated, reordered, stale, and the longest outage, each with its cause.
///
/// A row says "none" only of runs that would have shown the anomaly. A violated property may be any of them
/// under another name, so beside one nothing is ruled out.
package struct DataSummary {
  /// A statement, with the command that repeats a run which shows it.
  package struct Line {
    package let text: String
    package var replay: String?
  }

  /// Whether an anomaly is ruled out, has happened as the settings allow, or has violated a property.
  package enum Verdict: String {
    case absent, allowed, violated
  }

  /// The answer to one question, or to several that share it.
  package struct Row {
    package var label: String
    /// Nil if the runs give none.
    package let verdict: Verdict?
    package let lines: [Line]
  }

  /// The runs of a scenario that gave one answer.
  struct Entry {
    let scenario: String
    let answered: ScenarioTally.Answered
    let replay: String?

    var answer: DataAnswer { answered.answer }
    var runs: Int { answered.runs }
  }

  var entries: [Entry] = []
  /// How many runs a campaign has made; nil for the summary of one run.
  var runs: Int?
  var namesScenarios: Bool = false
  var violated: [String] = []
  /// Whether the faults cannot reach the nodes that hold the data.
  var isShielded: Bool = false
  /// Whether some runs were made by a version that recorded no answers.
  var hasUnrecordedRuns: Bool = false
  /// The first case of each anomaly that the settings allow, as its run describes it.
  var examples: [DataAnomaly: String] = [:]
  /// Whether real servers ran without a client operation, as under a plain test suite.
  package internal(set) var lacksWorkload: Bool = false
  var outages: [Line] = []
  var names: [String: ProductNames] = [:]

  /// The rows in the order of the questions; those without a verdict are folded by their reason.
  package var rows: [Row] {
    guard runs != 0 else { return [] }
    var rows: [Row] = []
    for row in DataAnswer.Question.allCases.map(row) where !lacksWorkload || row.verdict != nil {
      let twin: Int? = rows.firstIndex {
        $0.verdict == nil && $0.lines[0].text == row.lines[0].text
      }
      if let twin { rows[twin].label += ", \(row.label)" } else { rows.append(row) }
    }
    return rows + (outages.isEmpty ? [] : [Row(label: "outage", verdict: nil, lines: outages)])
  }

  private func row(for question: DataAnswer.Question) -> Row {
    let all: [Entry] = entries.filter { $0.answer.question == question }
    let giving = { (result: DataAnswer.Result) in all.filter { $0.answer.result == result } }
    let row = { (verdict: Verdict?, texts: [String]) in
      Row(label: question.rawValue, verdict: verdict, lines: texts.map { Line(text: $0) })
    }
    let damage: Harm.Damage = Harm.Damage(question, in: all.map(\.answered), isDoubted: false)
    guard giving(.seen).isEmpty else { return sightings(giving(.seen), of: damage) }
    // A results file of a release without answers still has its findings.
    if let property = question.anomaly?.property, violated.contains(property) {
      return row(.violated, ["yes, violating \(property)"])
    }
    let waiver: String? = waiver(in: giving(.uncounted))
    if let waiver, giving(.uncounted).count == all.count { return row(nil, [waiver]) }
    guard !Harm.mayHide(behind: violated) else {
      return row(nil, ["not ruled out; a property is violated"])
    }
    guard giving(.absent).isEmpty || !isShielded else {
      return row(nil, ["not tested; no fault can hit the data"])
    }
    guard giving(.absent).isEmpty else {
      // A line of its own names the settings of uncounted runs.
      let outlook: String = waiver == nil ? outlook(of: damage, in: giving(.absent)) : ""
      let lines: [String?] = [
        absence(in: all, outlook: outlook), waiver, differences(in: question),
      ]
      return row(.absent, lines.compactMap(\.self))
    }
    if let waiver { return row(nil, [waiver]) }
    if !giving(.undecided).isEmpty { return row(nil, ["not ruled out; the check could not tell"]) }
    if !all.isEmpty { return row(nil, ["not exercised"]) }
    if hasUnrecordedRuns { return row(nil, ["not recorded"]) }
    return row(nil, ["not counted; only the properties judge this"])
  }

  private func outlook(of damage: Harm.Damage, in absent: [Entry]) -> String {
    damage.outlook { setting in
      let entry: Entry? = absent.first { $0.answer.causes.contains { $0.setting == setting } }
      return entry.map { words(for: setting, in: $0.scenario) } ?? setting
    }
  }

  /// "None", with the runs that it does not speak for.
  private func absence(in all: [Entry], outlook: String) -> String {
    let count = { (result: DataAnswer.Result) in all.filter { $0.answer.result == result }.runs }
    let checks: [String] = all.filter { $0.answer.result == .absent }
      .flatMap(\.answer.causes).compactMap(\.property).withoutRepeats
    let check: String = checks.isEmpty ? "" : " (checked by \(Sentence.list(checks)))"
    guard let runs else { return "none\(check)\(outlook)" }
    let rest: [String] = [
      (count(.undecided), "undecided"), (count(.notExercised), "not exercised"),
      (runs - all.runs + count(.uncounted), "not checked"),
    ].filter { $0.0 > 0 }.map { "\(TextLayout.grouped($0.0)) \($0.1)" }
    let share: String = rest.isEmpty ? "" : "\(TextLayout.grouped(count(.absent))) of "
    return "none in \(share)\(TextLayout.counted(runs, noun: "run"))\(check)\(outlook)"
      + (rest.isEmpty ? "" : "; \(rest.joined(separator: ", "))")
  }

  /// How the real products can show an anomaly that their model has not, so that "none" is not taken for their answer.
  private func differences(in question: DataAnswer.Question) -> String? {
    let all: [String] = entries.map(\.scenario).withoutRepeats
      .flatMap { names[$0]?.differences[question.rawValue] ?? [] }.withoutRepeats
    return all.isEmpty ? nil : "not modelled: \(all.joined(separator: "; "))"
  }

  /// Which settings allow what was not counted, and which weaker properties held in all of those runs.
  private func waiver(in uncounted: [Entry]) -> String? {
    guard let first = uncounted.first else { return nil }
    let all: [String] = uncounted.flatMap { entry in
      entry.answer.causes.compactMap(\.setting).map { words(for: $0, in: entry.scenario) }
    }.withoutRepeats
    // Where a setting suffices by itself, that setting "with" or "without" another adds nothing.
    let settings: [String] = all.filter { one in !all.contains { one.hasPrefix($0 + " with") } }
    let kept: [String] = first.answer.causes.filter { cause in
      uncounted.allSatisfy { $0.answer.causes.contains(cause) }
    }.compactMap(\.property)
    let share: String =
      runs.flatMap { runs in
        uncounted.runs < runs ? " in \(TextLayout.counted(uncounted.runs, noun: "run"))" : nil
      } ?? ""
    let allowed: String = TextLayout.first(2, of: settings).joined(separator: "; ")
    return "not counted\(share)" + (settings.isEmpty ? "" : "; allowed by \(allowed)")
      + (kept.isEmpty ? "" : "; \(Sentence.list(kept)) held")
  }

  /// How often an anomaly was seen, and each cause with its own count and its first run.
  private func sightings(_ seen: [Entry], of damage: Harm.Damage) -> Row {
    let question: DataAnswer.Question = damage.question
    let causes: [(words: String, runs: Int, replay: String?)] = causes(in: seen)
    let head: String =
      runs.map { "in \(TextLayout.grouped(seen.runs)) of \(TextLayout.counted($0, noun: "run"))" }
      ?? "yes"
    var lines: [Line] = [Line(text: "\(head), \(causes[0].words)", replay: causes[0].replay)]
    if causes.count > 1 {
      lines =
        [Line(text: "\(head):")]
        + causes.map { cause in
          let count: String = runs == nil ? "" : "in \(TextLayout.grouped(cause.runs)), "
          return Line(text: "- \(count)\(cause.words)", replay: cause.replay)
        }
    }
    if let amount = damage.amountWords { lines.append(Line(text: amount)) }
    if let example = question.anomaly.flatMap({ examples[$0] }) {
      lines.append(Line(text: "\(runs == nil ? "such as" : "in the first"): \(example)"))
    }
    let isViolation: Bool = seen.contains { $0.answer.causes.contains { $0.property != nil } }
    return Row(label: question.rawValue, verdict: isViolation ? .violated : .allowed, lines: lines)
  }

  /// The most frequent first; entries come in the order of the campaign, so the first has the earliest run.
  private func causes(in seen: [Entry]) -> [(words: String, runs: Int, replay: String?)] {
    var all: [(words: String, runs: Int, replay: String?)] = []
    for entry in seen {
      for words in entry.answer.causes.map({ words(for: $0, in: entry.scenario) }) {
        if let place = all.firstIndex(where: { $0.words == words }) {
          all[place].runs += entry.runs
        } else {
          all.append((words, entry.runs, entry.replay))
        }
      }
    }
    return all.sorted { $0.runs > $1.runs }
  }

  private func words(for cause: DataAnswer.Cause, in scenario: String) -> String {
    let setting: String? = cause.setting.map { words(for: $0, in: scenario) }
    let place: String = namesScenarios ? ", in \(scenario)" : ""
    guard let property = cause.property else {
      return "allowed by \(setting ?? "the settings")\(place)"
    }
    // Such a checker proves that no order explains the read, and not that its value was ever current.
    guard !DataAnswer.Question.freshness.contains(property) else {
      return "a stale or otherwise wrong read violates \(property)\(place)"
    }
    // A guarantee allows an anomaly, and says nothing about its cause.
    guard cause.setting != "at-least-once delivery" else { return "violating \(property)\(place)" }
    return (setting.map { "caused by \($0), " } ?? "") + "violating \(property)\(place)"
  }

  private func words(for setting: String, in scenario: String) -> String {
    names[scenario]?.annotating(setting) ?? setting
  }
}

extension [DataSummary.Entry] {
  fileprivate var runs: Int { reduce(0) { $0 + $1.runs } }
}

import Determinism
package import Exploration
import ProtocolKit
import Terminal

extension CampaignResult.Judged {
  /// Whether the scenario's runs, if it had any, were runs of real servers in which no client invoked an operation.
  fileprivate var lacksOperations: Bool {
    reached?.counts.contains { $0.name == ReachTally.Measure.operations.rawValue && $0.count > 0 }
      == false
      && tally?.properties.contains { $0.name == Finding.startProperty } != false
  }
}

extension DataSummary {
  /// Summarises one run.
  init(_ outcome: Outcome, reach: FaultReach, names: ProductNames) {
    self.init()
    entries = outcome.answered.map { Entry(scenario: outcome.scenario, answered: $0, replay: nil) }
    violated = outcome.properties.filter { $0.standing == .violated }.map(\.name)
    lacksWorkload =
      entries.isEmpty && outcome.operations.mostOpen == 0
      && outcome.properties.contains { $0.name == Finding.startProperty }
    isShielded = reach.shield(despite: outcome.faultsByRole) != nil
    for kind in DataAnomaly.allCases {
      examples[kind] =
        outcome.firstAllowedWithoutSetting(kind)
        ?? outcome.allowed(kind).first.map(Self.withoutSetting)
    }
    outages = Self.lines(ofOutagesIn: outcome)
    self.names = [outcome.scenario: names]
  }

  /// Summarises a campaign.
  package init(_ review: CampaignReview) {
    let result: CampaignResult = review.result
    self.init()
    (runs, names) = (result.runs, review.productNames)
    entries = result.judged.flatMap { Self.entries(of: $0, in: review) }
    namesScenarios = result.judged.count > 1
    violated = review.properties.filter { $0.standing == .violated }.map(\.name)
    lacksWorkload = entries.isEmpty && result.judged.allSatisfy(\.lacksOperations)
    isShielded = !result.shieldedData.isEmpty
    hasUnrecordedRuns =
      result.untalliedRuns > 0 || result.judged.compactMap(\.tally).contains { $0.answers == nil }
    for kind in DataAnomaly.allCases {
      let first: ScenarioTally.Loss? = result.judged.lazy.compactMap { $0.tally?[kind] }.first
      examples[kind] = first?.example ?? first?.details.first.map(Self.withoutSetting)
    }
    outages = Self.lines(
      excessive: Self.longest(\.excessiveOutage, in: review),
      longest: Self.longest(\.outage, in: review))
  }

  private typealias Outage = (length: Nanoseconds, known: OutageCircumstances?, replay: String?)

  private static func longest(
    _ outage: (ScenarioTally) -> ScenarioTally.LongestOutage?, in review: CampaignReview
  ) -> Outage? {
    let all: [Outage] = review.result.judged.compactMap { judged in
      judged.tally.flatMap(outage).map {
        ($0.length, $0.circumstances, review.replayOfRun(judged.scenario, $0.seed))
      }
    }
    return all.max { $0.length < $1.length }
  }

  /// The row `outage` of one run.
  package static func lines(ofOutagesIn outcome: Outcome) -> [Line] {
    lines(
      excessive: outcome.excessiveOutages?.first.map { ($0.length, $0.circumstances, nil) },
      longest: outcome.longestOutage.map { ($0, outcome.outageCircumstances, nil) })
  }

  /// The outage that violates the limit, and the longest if that is another.
  private static func lines(excessive: Outage?, longest: Outage?) -> [Line] {
    let line = { (outage: Outage, lead: String) -> Line in
      Line(text: lead + words(forOutageOf: outage.length, in: outage.known), replay: outage.replay)
    }
    guard let excessive else { return longest.map { [line($0, "longest ")] } ?? [] }
    let first: Line = line(excessive, "violating \(ScenarioJudges.outageProperty): ")
    guard let longest, longest.length > excessive.length else { return [first] }
    return [first, line(longest, "longest ")]
  }

  private static func entries(of judged: CampaignResult.Judged, in review: CampaignReview)
    -> [Entry]
  {
    (judged.tally?.answered ?? []).map {
      Entry(
        scenario: judged.scenario, answered: $0,
        replay: review.replayOfRun(judged.scenario, $0.seed))
    }
  }

  /// Removes the setting from the description of an allowed anomaly in a file that release 0.5.0 or earlier wrote.
  ///
  /// The summary's row names the setting already. Later files store the description without it as a field.
  private static func withoutSetting(_ text: String) -> String {
    guard let cause = text.ranges(of: " (allowed by ").last,
      let remedy = text.ranges(of: "; check.").last, cause.upperBound <= remedy.lowerBound
    else { return text }
    return String(text[..<cause.lowerBound] + text[remedy.lowerBound...])
  }

  private static func words(forOutageOf length: Nanoseconds, in known: OutageCircumstances?)
    -> String
  {
    guard let known else { return "\(length.rounded)" }
    let rest: Int = known.faults.count - 3
    let faults: [String] =
      known.faults.prefix(3) + (rest > 0 ? [TextLayout.counted(rest, noun: "other fault")] : [])
    // Without a fault it is mostly the first election, whose row should take only one line.
    let all: String = faults.isEmpty ? "" : " for all operations"
    let kind: String = known.access.map { " for \($0.rawValue)s" } ?? all
    return "\(length.rounded)\(kind) from \(Nanoseconds(known.begin_ns).rounded) on, "
      + (faults.isEmpty ? "with no scheduled fault active" : "during \(Sentence.list(faults))")
      + (known.excuse.map { "; \($0)" } ?? "")
  }
}

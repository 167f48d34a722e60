package import Exploration
import OrreryBase
import Terminal

/// What a campaign of external programs has reached, and what it has left untested.
package struct ReachReport {
  /// What no run of a scenario has reached, for machines.
  struct Untested: Encodable {
    let scenario: String
    let values: [String]
    let checkers: [String]
    let runs_for_values: UInt64?
    let faults: [String]
    let unreached: [String]
  }

  private typealias Measure = ReachTally.Measure

  private static let mostNamed: Int = 8
  private static let longestLabel: Int = 60

  private let review: CampaignReview
  /// Over all scenarios.
  private let sums: [Outcome.NamedCount]
  /// How many of a suite's distinct requests have had their faults; nil unless those were enumerated.
  package let requests: RequestTrial.Coverage?

  package init(_ review: CampaignReview) {
    self.review = review
    let all: [Outcome.NamedCount] = ReachTally.sums(
      of: review.result.judged.flatMap { $0.reached?.counts ?? [] })
    (sums, requests) = (
      all.filter { !RequestTrial.isName($0.name) }, RequestTrial.coverage(by: all)
    )
  }

  /// Nil if nothing was counted or expected.
  var counts: [String: Int]? {
    let ofRequests: [(String, Int)] =
      requests.map {
        [
          ("writes", $0.writes), ("writes tested", $0.testedWrites), ("reads", $0.reads),
          ("reads tested", $0.testedReads),
        ]
      } ?? []
    return sums.isEmpty && requests == nil
      ? nil : Dictionary(sums.map { ($0.name, $0.count) } + ofRequests) { $1 }
  }

  /// The measures that are not zero, such as `restarts 12`.
  package var totals: [String] { measures.map { "\($0.name) \(TextLayout.grouped($0.count))" } }

  /// The same for each CPU-minute; empty if the CPU time is not known.
  package var rates: [String] {
    guard let milliseconds = review.processorMilliseconds, milliseconds > 0 else { return [] }
    return measures.map { measure in
      let rate: Int = measure.count * 60_000 / milliseconds
      return "\(measure.name) \(rate == 0 ? "<1" : TextLayout.grouped(rate))"
    }
  }

  private var measures: [Outcome.NamedCount] {
    Measure.allCases.compactMap { measure in
      sums.first { $0.name == measure.rawValue && $0.count > 0 }
    }
  }

  /// The scenarios that have run; none in a part, since another part may have reached the rest.
  private var tallies: [(judged: CampaignResult.Judged, tally: ReachTally)] {
    review.result.judged.compactMap { judged in
      guard !review.isPart, judged.tally != nil, let tally = judged.reached else { return nil }
      return (judged, tally)
    }
  }

  /// Nil if that is not known of any scenario.
  var untested: [Untested]? {
    guard !tallies.isEmpty else { return nil }
    return tallies.map { untested(in: $0.tally, of: $0.judged) }
      .filter { !$0.values.isEmpty || !$0.faults.isEmpty || !$0.unreached.isEmpty }
  }

  private func untested(in tally: ReachTally, of judged: CampaignResult.Judged) -> Untested {
    let properties: [PropertyTally] = judged.tally?.properties ?? []
    let ran: [String] = properties.filter { max($0.held, $0.violated, $0.unknown) > 0 }.map(\.name)
    let runs: UInt64? = review.runsForValues[judged.scenario]
    // A runner that cannot reorder its tests ignores that variation.
    let ignored: String? =
      judged.tally?.suite?.hasSeveralOrders == true ? nil : ReachTally.orderOfTests
    return Untested(
      scenario: judged.scenario, values: tally.undrawn.map(\.setting),
      checkers: tally.undrawn.flatMap(\.checkers).withoutRepeats.filter { !ran.contains($0) },
      runs_for_values: tally.undrawn.isEmpty ? nil : runs, faults: tally.idle.map(\.kind),
      unreached: tally.counts.filter {
        ($0.count == 0 || $0.name == ignored) && !RequestTrial.isName($0.name)
      }.map(\.name))
  }

  /// What is untested, for people.
  var sentences: [String] {
    // A finding ends its run early, and often the campaign, which explains the faults that did not come.
    // Enumerated faults have their own count.
    let isExplained: Bool = requests != nil || !review.result.groups.allSatisfy(review.isTolerated)
    return tallies.flatMap { (judged, tally) -> [String] in
      let gaps: Untested = untested(in: tally, of: judged)
      let all: [String] =
        Self.sentences(about: tally.undrawn, with: gaps)
        + (isExplained ? [] : sentences(aboutFaultsIn: gaps))
      return all.map { review.result.words($0, about: judged) }
    }
  }

  private static func sentences(about undrawn: [ReachTally.Value], with gaps: Untested) -> [String]
  {
    var lines: [String] = undrawn.map(\.path).withoutRepeats.flatMap { path -> [String] in
      let labels: [String] = undrawn.filter { $0.path == path }.map(\.label)
      return line(
        "never drawn for \(path)",
        naming: labels.map { TextLayout.truncated($0, to: longestLabel) })
    }
    lines += line("so these checkers never ran", naming: gaps.checkers)
    if let runs = gaps.runs_for_values {
      lines.append("the scenario's first \(TextLayout.grouped(runs)) runs draw every value")
    }
    return lines
  }

  private func sentences(aboutFaultsIn gaps: Untested) -> [String] {
    let runtimes: [String] = gaps.unreached.filter { $0.hasPrefix(ReachTally.preemption) }
    let variations: [String] = gaps.unreached.filter { $0.hasPrefix(ReachTally.variation) }
    var rest: [String] = gaps.unreached.filter { !(runtimes + variations).contains($0) }
    var groups: [String] = Self.line(
      "threads that could not be preempted in the application's code",
      naming: runtimes.map { String($0.dropFirst(ReachTally.preemption.count)) })
    let unvaried: [String] = variations.map { String($0.dropFirst(ReachTally.variation.count)) }
    if !unvaried.isEmpty { groups.append("not varied: " + unvaried.joined(separator: ", ")) }
    guard !review.isCell else { return groups }
    for measure in Measure.allCases {
      guard let prefix = measure.prefix else { continue }
      let names: [String] = rest.filter { $0.hasPrefix(prefix) }
      rest.removeAll { names.contains($0) }
      groups += Self.line(
        "\(measure.rawValue) never reached",
        naming: names.map { String($0.dropFirst(prefix.count)) }
      )
    }
    return Self.line("kinds of fault that have not hit anything", naming: gaps.faults)
      + Self.line("never reached", naming: rest) + groups
  }

  /// None without names.
  private static func line(_ heading: String, naming names: [String]) -> [String] {
    let list: String = TextLayout.first(mostNamed, of: names).joined(separator: ", ")
    return names.isEmpty ? [] : [PrintableText("\(heading): \(list)").description]
  }
}

extension CampaignResult {
  /// How many of a suite's distinct requests have not had all their faults.
  package var untestedRequests: Int {
    let counts: [Outcome.NamedCount] = ReachTally.sums(
      of: judged.flatMap { $0.reached?.counts ?? [] })
    return RequestTrial.coverage(by: counts).map {
      $0.writes + $0.reads - $0.testedWrites - $0.testedReads
    } ?? 0
  }
}

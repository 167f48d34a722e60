/// A violation that a campaign of a scenario must find.
package struct ExpectedFinding: Codable, Hashable, Sendable {
  /// The properties of which one is to be violated.
  package let properties: [String]
  /// How many runs that may take.
  package let within: Int

  package init(_ properties: [String], within: Int) {
    (self.properties, self.within) = (properties, within)
  }
}

extension CampaignResult {
  /// An expected finding that has not come, or came too late.
  package struct AbsentFinding: Hashable, Sendable {
    package let text: String
    /// Whether the scenario has had all the runs that it allows.
    package let isOverdue: Bool
  }

  /// The expectations that the runs so far do not meet.
  package var absentFindings: [AbsentFinding] {
    judged.compactMap { scenario in
      guard let expected = scenario.expected, let runs = scenario.tally?.runs else { return nil }
      let name = expected.properties.joined(separator: " or ")
      let bound = "expect.within is \(expected.within)"
      let first = groups.first {
        $0.scenario == scenario.scenario && expected.properties.contains($0.example.property)
      }
      guard let first else {
        let text = "no violation of \(name) in \(runs) \(runs == 1 ? "run" : "runs"); \(bound)"
        return AbsentFinding(text: words(text, about: scenario), isOverdue: runs >= expected.within)
      }
      // Among several scenarios an ordinal does not tell how many runs of this one came before.
      guard judged.count == 1, first.ordinal >= expected.within else { return nil }
      let text = "the first violation of \(name) came after \(first.ordinal) runs; \(bound)"
      return AbsentFinding(text: text, isOverdue: true)
    }
  }
}

extension CampaignResult {
  /// Findings with one signature, and some of the runs that show them.
  ///
  /// One signature may hide several bugs. So beside the first run, which is the example, a group keeps for
  /// each fault the first run in which that fault hit nothing: what needs it cannot have happened there.
  package struct Group: Codable, Sendable {
    /// A run that is kept because some faults hit nothing in it.
    package struct Exemplar: Codable, Hashable, Sendable {
      /// Its place in the campaign.
      package let ordinal: UInt64
      /// Its seed.
      package let seed: UInt64
      /// The faults without which no earlier run shows the finding.
      package fileprivate(set) var without: [String]
    }

    /// The example, which has the lowest number among the runs that show it first, or else among all.
    package private(set) var example: Finding
    /// The scenario that shows it.
    package let scenario: String
    /// The example's place in the campaign.
    package private(set) var ordinal: UInt64
    /// How many runs showed it.
    package private(set) var count = 1
    /// The number of events of the example.
    package private(set) var events: UInt64
    /// The runs that are kept, in the order of the campaign.
    package private(set) var exemplars: [Exemplar]
    /// What the failure needs; nil unless `orrery test` has looked for that.
    package internal(set) var cause: FailureCause?

    /// Creates the group of a single finding.
    init(_ finding: Finding, of outcome: Outcome, ordinal: UInt64) {
      example = finding
      scenario = outcome.scenario
      self.ordinal = ordinal
      events = outcome.events
      let idle = outcome.faults.filter { $0.count == 0 }.map(\.name)
      exemplars = [Exemplar(ordinal: ordinal, seed: finding.seed, without: idle)]
    }

    /// Creates the group of a finding of the control run or of laps, which comes after all others.
    init(withoutRun finding: Finding, in scenario: String) {
      (example, self.scenario) = (finding, scenario)
      (ordinal, events, exemplars) = (.max, 0, [])
    }

    /// Its place among the groups; one run may be the example of several.
    var rank: (UInt64, Int, String) { (ordinal, example.isFurther == true ? 1 : 0, example.kind) }

    /// The first run that shows the finding although a fault hit nothing.
    package func exemplar(without fault: String) -> Exemplar? {
      exemplars.first { $0.without.contains(fault) }
    }

    package func hasExample(_ outcome: Outcome) -> Bool {
      scenario == outcome.scenario && example.seed == outcome.seed
    }

    mutating func note(_ obstacle: ReplayObstacle, to outcome: Outcome) {
      if hasExample(outcome) { example.replayObstacle = obstacle }
    }

    /// The same with today's signature; see `Finding.migrated`.
    func migrated(errorIn: (String) -> String?) -> Group {
      var group: Group = self
      group.example = example.migrated(in: scenario, errorIn: errorIn)
      return group
    }

    /// The cause that stands for two sets of runs.
    ///
    /// That a test is only sensitive to load says nothing about its failures in the other runs.
    private static func stronger(_ one: FailureCause?, _ other: FailureCause?) -> FailureCause? {
      let all: [FailureCause] = [one, other].compactMap(\.self).sorted { $0.seed < $1.seed }
      let flaky: [FailureCause] = all.filter {
        !$0.isBeyondTolerance && $0.isUndecided != true && $0.isOfLeftovers != true
      }
      let weak: FailureCause? =
        all.count == 2 ? all.first { $0.isUndecided == true } ?? all[0] : nil
      return flaky.first { !$0.kinds.isEmpty } ?? flaky.first ?? weak
    }

    /// Takes in other findings with the same signature.
    mutating func merge(_ other: Group) {
      count += other.count
      let cause: FailureCause? = Self.stronger(self.cause, other.cause)
      defer { self.cause = cause }
      // A run in which no other finding comes first shows this one more clearly.
      if (example.isFurther == true) != (other.example.isFurther == true) {
        guard example.isFurther == true else { return }
        let total: Int = count
        self = other
        return count = total
      }
      if other.ordinal < ordinal {
        (example, ordinal, events) = (other.example, other.ordinal, other.events)
      }
      let all = (exemplars + other.exemplars).sorted { $0.ordinal < $1.ordinal }
      var known: [String] = []
      exemplars = all.compactMap { exemplar in
        var exemplar = exemplar
        exemplar.without.removeAll(where: known.contains)
        known += exemplar.without
        return exemplar.without.isEmpty ? nil : exemplar
      }
    }
  }
}

package import Determinism

/// What a campaign knows so far: a fold over the outcomes of its runs.
///
/// It does not depend on the order in which outcomes arrive: of alike findings the one with
/// the lowest number in the campaign is kept as the example.
package struct CampaignResult: Codable, Sendable {
  /// Something that some run of a scenario has to show: what another one shows says nothing about it.
  private struct Debt: Codable, Hashable, Sendable {
    let scenario: String
    /// The name of a goal, or of what a configured fault has to hit.
    let name: String
  }

  /// A place that some run has to reach.
  package struct Goal: Codable, Hashable, Sendable {
    /// Its name.
    package let name: String
    /// How many runs reached it.
    package fileprivate(set) var runs = 0
    /// The scenario whose programs declare it, unless a file names it.
    fileprivate var declaredIn: String?

    private enum CodingKeys: String, CodingKey {
      case name, runs
      case declaredIn = "declared_in"
    }
  }

  /// The properties that runs of a scenario were judged by.
  package struct Judged: Codable, Hashable, Sendable {
    /// The scenario.
    package let scenario: String
    /// The properties in alphabetical order.
    package fileprivate(set) var properties: [String] = []
    /// What its runs showed; nil before the first, and in results of the first release.
    package fileprivate(set) var tally: ScenarioTally?
    /// Which roles its faults can never hit; nil in results that an earlier version wrote.
    package let reach: FaultReach?
    /// The finding that its runs must come upon, if any.
    let expected: ExpectedFinding?
    /// Nil without external programs, and in results that an earlier version wrote.
    package fileprivate(set) var reached: ReachTally?
    /// How many runs share a boot, and with it their settings; nil if each has its own.
    package fileprivate(set) var runsPerBoot: UInt64?
  }

  /// What runs that ended early did not have to go through.
  package struct Saving: Codable, Hashable, Sendable {
    /// How many runs that were.
    package fileprivate(set) var runs: UInt64 = 0
    /// How much virtual time they left out.
    package fileprivate(set) var saved = Nanoseconds.zero
  }

  /// Why a run could not be judged.
  private struct Doubt: Codable, Hashable, Sendable {
    let ordinal: UInt64
    let reason: String
    /// Nil in results that an earlier version wrote.
    let scenario: String?
    let seed: UInt64?
  }

  /// How many runs ended.
  package private(set) var runs = 0
  /// How many events they had.
  package private(set) var events: UInt64 = 0
  /// How much virtual time they took.
  package private(set) var virtualTime = Nanoseconds.zero
  /// How many runs were stopped early, and how much virtual time that saved.
  package private(set) var stoppedEarly = Saving()
  /// The sum of the digests of all runs: equal for equal campaigns, in whatever order they ran.
  package private(set) var digestSum: UInt64 = 0
  /// How many runs could not be judged, with the reason of the one with the lowest number.
  package var unknown: (count: Int, reason: String) { (unknownRuns, firstUnknown?.reason ?? "") }
  /// The first of those runs, if it is known.
  package var firstUnknownRun: (scenario: String, seed: UInt64)? {
    firstUnknown.flatMap { doubt in doubt.seed.map { (doubt.scenario ?? "", $0) } }
  }
  /// The findings, by signature, in the order of their examples.
  package var groups: [Group] {
    unsortedGroups.filter { $0.cause?.isBeyondTolerance != true && $0.cause?.isOfLeftovers != true }
      .sorted { $0.rank < $1.rank }
  }

  /// The failures that need longer stalls than the user tolerates, which are listed apart and are no findings.
  package var loadSensitiveGroups: [Group] {
    unsortedGroups.filter { $0.cause?.isBeyondTolerance == true }.sorted { $0.rank < $1.rank }
  }

  /// The failures that need the data which another test has left under its own fault; they are no findings either.
  package var leftoverGroups: [Group] { unsortedGroups.filter { $0.cause?.isOfLeftovers == true } }

  /// Records what the failures with a signature need.
  mutating func note(_ cause: FailureCause, of signature: String) {
    for place in unsortedGroups.indices where unsortedGroups[place].example.signature == signature {
      unsortedGroups[place].cause = cause
    }
  }

  mutating func note(_ obstacle: ReplayObstacle, to outcome: Outcome) {
    for place in unsortedGroups.indices { unsortedGroups[place].note(obstacle, to: outcome) }
  }

  /// Gives today's signatures to the failed tests that an earlier release has stored.
  mutating func migrateFailedTests(errorIn: (String) -> String?) {
    let groups: [Group] = unsortedGroups.map { $0.migrated(errorIn: errorIn) }
    unsortedGroups = []
    _ = add(groups)
  }

  /// Takes in a control run, which adds no finding by itself.
  mutating func note(_ run: ControlRun) { control = run.merged(with: control) }

  /// Takes in what laps have shown; returns the groups of their findings.
  mutating func note(_ results: LapResults) -> [Group] {
    laps = LapTally.merged((laps ?? []) + results.tallies)
    let groups: [Group] = results.findings.map { finding, cause in
      var finding: Finding = finding
      // A run that shows it by its seed alone is the better example.
      (finding.isOfLaps, finding.isFurther) = (true, true)
      var group: Group = Group(withoutRun: finding, in: judged[0].scenario)
      group.cause = cause
      return group
    }
    _ = add(groups)
    return groups
  }

  /// Makes findings of some failures of the control run, in place of the doubtful ones with their signatures.
  package mutating func adopt(_ findings: [Finding]) {
    let signatures: [String] = findings.map(\.signature)
    unsortedGroups.removeAll { signatures.contains($0.example.signature) }
    _ = add(findings.map { Group(withoutRun: $0, in: judged[0].scenario) })
  }

  /// How many runs reached each goal of any scenario, in the order of the scenario files.
  package private(set) var goals: [Goal]
  /// How often each kind of fault hit something.
  package private(set) var faults: [Outcome.NamedCount] = []
  /// Which behaviours were seen in how many runs.
  package private(set) var behaviours = BehaviourCensus()
  /// What runs were judged by, scenario by scenario.
  package private(set) var judged: [Judged]
  /// The run without the simulation; nil unless `orrery test` has come to it.
  package private(set) var control: ControlRun?
  /// How the tests have fared in laps; nil unless `orrery test` has come to those.
  package private(set) var laps: [LapTally]?

  private var unknownRuns = 0
  private var firstUnknown: Doubt?
  private var unsortedGroups: [Group] = []

  /// The goals that were not reached yet, and the evidence that was not shown yet.
  private var owedGoals: [Debt]
  private var owedEvidence: [Debt]
  private let namesScenarios: Bool

  /// Creates the result of a campaign in which each experiment has to reach its goals, and to show the
  /// evidence that it owes.
  package init(of experiments: [Experiment]) {
    goals = experiments.flatMap(\.goals).reduce(into: []) { goals, name in
      if !goals.contains(where: { $0.name == name }) { goals.append(Goal(name: name)) }
    }
    owedGoals = experiments.flatMap { experiment in
      experiment.goals.map { Debt(scenario: experiment.name, name: $0) }
    }
    owedEvidence = experiments.flatMap { experiment in
      experiment.owedEvidence.map { Debt(scenario: experiment.name, name: $0) }
    }
    judged = experiments.reduce(into: []) { judged, experiment in
      guard !judged.contains(where: { $0.scenario == experiment.name }) else { return }
      judged.append(
        Judged(
          scenario: experiment.name, reach: experiment.reach, expected: experiment.expected,
          reached: experiment.makeReachTally?(),
          runsPerBoot: experiment.runsPerBoot > 1 ? experiment.runsPerBoot : nil))
    }
    namesScenarios = experiments.count > 1
  }

  /// The goals that no run of their scenario reached.
  package var missedGoals: [String] { unreachedGoals.map(words) }

  private var unreachedGoals: [Debt] {
    owedGoals
      + goals.filter { $0.runs == 0 }.compactMap { goal in
        goal.declaredIn.map { Debt(scenario: $0, name: goal.name) }
      }
  }

  /// The goals of one scenario that none of its runs reached.
  package func missedGoals(of scenario: String) -> [String] {
    unreachedGoals.filter { $0.scenario == scenario }.map(\.name)
  }

  /// The evidence of configured faults that no run showed: those faults never hit anything.
  package var idleFaults: [String] { owedEvidence.map(words) }

  private func words(_ debt: Debt) -> String {
    namesScenarios ? "\(debt.name) in \(debt.scenario)" : debt.name
  }

  /// A sentence about a scenario, with its name if the campaign has others.
  package func words(_ text: String, about judged: Judged) -> String {
    namesScenarios ? "\(judged.scenario): \(text)" : text
  }

  /// The scenarios whose faults can take down no node that holds the data, each with the key to change.
  package var shieldedData: [String] {
    judged.compactMap { judged in
      judged.tally?.faultsByRole.flatMap { judged.reach?.shield(despite: $0) }
        .map { words($0, about: judged) }
    }
  }

  /// Whether the campaign cannot vouch for the system although it found nothing.
  package var isInconclusive: Bool {
    unknown.count > 0 || !missedGoals.isEmpty || !idleFaults.isEmpty || !unrunScenarios.isEmpty
      || !shieldedData.isEmpty || !bypassedFaults.isEmpty
      || absentFindings.contains(where: \.isOverdue)
  }

  /// Takes in the outcome of the run with this number; returns the group if it is a new one.
  package mutating func add(_ outcome: Outcome, ordinal: UInt64) -> Group? {
    runs += 1
    digestSum &+= outcome.digest.value
    events = events.saturatingSum(with: outcome.events)
    behaviours.add(outcome.behaviours, of: outcome.scenario)
    virtualTime = virtualTime.saturatingSum(with: outcome.virtualTime)
    if let planned = outcome.stoppedEarlyOf {
      stoppedEarly.runs += 1
      stoppedEarly.saved = stoppedEarly.saved.saturatingSum(
        with: max(.zero, planned - outcome.virtualTime))
    }
    for goal in outcome.properties where goal.kind == .sometimes {
      declare(Debt(scenario: outcome.scenario, name: goal.name))
    }
    for index in goals.indices where outcome.reaches(goals[index].name) { goals[index].runs += 1 }
    count(outcome.faults)
    note(outcome.properties.filter { $0.kind != .sometimes }.map(\.name), of: outcome.scenario)
    updateTally(of: outcome.scenario) { $0.add(outcome, ordinal: ordinal) }
    if let place = place(of: outcome.scenario) { judged[place].reached?.add(outcome) }
    Self.settle(&owedGoals, by: outcome.marks, of: outcome.scenario)
    Self.settle(&owedEvidence, by: PresetEvidence.completing(outcome), of: outcome.scenario)
    if outcome.verdict == .unknown { countUnknown(outcome, ordinal: ordinal) }
    return add(outcome.findings.map { Group($0, of: outcome, ordinal: ordinal) })
  }

  /// Owes a goal that no scenario file names: an assertion of a program, which only its runs show.
  private mutating func declare(_ goal: Debt) {
    guard !goals.contains(where: { $0.name == goal.name }) else { return }
    // Sorted, so that the order of the runs does not matter.
    let place: Int? = goals.firstIndex { $0.declaredIn != nil && $0.name > goal.name }
    goals.insert(Goal(name: goal.name, declaredIn: goal.scenario), at: place ?? goals.count)
  }

  private static func settle(
    _ debts: inout [Debt], by counts: [Outcome.NamedCount], of scenario: String
  ) {
    debts.removeAll { debt in
      debt.scenario == scenario && counts.contains { $0.name == debt.name && $0.count > 0 }
    }
  }

  /// Takes in some groups of findings; returns the first of those that nothing known was like.
  private mutating func add(_ groups: [Group]) -> Group? {
    guard !groups.isEmpty else { return nil }
    let known: Int = unsortedGroups.count
    var places: SortedMap<String, Int> = SortedMap()
    for place in 0..<known { places[unsortedGroups[place].example.signature] = place }
    for group in groups {
      if let place = places[group.example.signature] {
        unsortedGroups[place].merge(group)
      } else {
        places[group.example.signature] = unsortedGroups.count
        unsortedGroups.append(group)
      }
    }
    return unsortedGroups[known...].first
  }

  private mutating func countUnknown(_ outcome: Outcome, ordinal: UInt64) {
    unknownRuns += 1
    let reason = outcome.properties.first(where: \.isInconclusive)
    note(
      Doubt(
        ordinal: ordinal, reason: reason?.detail ?? "", scenario: outcome.scenario,
        seed: outcome.seed))
  }

  private mutating func note(_ doubt: Doubt) {
    if let firstUnknown, firstUnknown.ordinal < doubt.ordinal { return }
    firstUnknown = doubt
  }

  private mutating func note(_ properties: [String], of scenario: String) {
    guard let place = place(of: scenario) else { return }
    for name in properties where !judged[place].properties.contains(name) {
      judged[place].properties.append(name)
      judged[place].properties.sort()
    }
  }

  private mutating func updateTally(of scenario: String, by update: (inout ScenarioTally) -> Void) {
    guard let place = place(of: scenario) else { return }
    var tally = judged[place].tally.take() ?? ScenarioTally()
    update(&tally)
    judged[place].tally = tally
  }

  private mutating func count(_ hits: [Outcome.NamedCount]) {
    for hit in hits {
      if let place = faults.firstIndex(where: { $0.name == hit.name }) {
        faults[place] = .init(
          name: hit.name, count: faults[place].count.saturatingSum(with: hit.count))
      } else {
        faults.append(hit)
        faults.sort { $0.name < $1.name }
      }
    }
  }

  /// The answer for the system: the worst that the campaign knows.
  package var verdict: Outcome.Verdict {
    !groups.isEmpty ? .invalid : isInconclusive ? .unknown : .valid
  }
}

extension CampaignResult {
  /// Takes in what another part of the same campaign found.
  ///
  /// All parts together give what one machine would have found, whatever the order.
  package mutating func merge(_ part: CampaignResult) {
    runs += part.runs
    events = events.saturatingSum(with: part.events)
    behaviours.merge(part.behaviours)
    virtualTime = virtualTime.saturatingSum(with: part.virtualTime)
    stoppedEarly.runs += part.stoppedEarly.runs
    stoppedEarly.saved = stoppedEarly.saved.saturatingSum(with: part.stoppedEarly.saved)
    digestSum &+= part.digestSum
    for goal in part.goals {
      if let scenario = goal.declaredIn { declare(Debt(scenario: scenario, name: goal.name)) }
      guard let place = goals.firstIndex(where: { $0.name == goal.name }) else { continue }
      goals[place].runs += goal.runs
    }
    count(part.faults)
    for judged in part.judged {
      note(judged.properties, of: judged.scenario)
      if let tally = judged.tally { updateTally(of: judged.scenario) { $0.merge(tally) } }
      guard let place = place(of: judged.scenario) else { continue }
      self.judged[place].reached = judged.reached?.merged(with: self.judged[place].reached)
    }
    _ = add(part.unsortedGroups)
    if let run = part.control { note(run) }
    if let more = part.laps { laps = LapTally.merged((laps ?? []) + more) }
    unknownRuns += part.unknownRuns
    if let doubt = part.firstUnknown { note(doubt) }
    owedGoals.removeAll { !part.owedGoals.contains($0) }
    owedEvidence.removeAll { !part.owedEvidence.contains($0) }
  }
}

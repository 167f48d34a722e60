public import Checking
import Determinism
public import Histories
import ProtocolKit
public import Simulation

/// A question about what clients saw, by the name that reports and findings use.
public struct HistoryJudge: Sendable {
  /// The property, such as `linearizable`.
  public let property: String
  /// Whether it can be asked only about a run that came to its end.
  public let needsWholeRun: Bool
  /// Whether the system promises it as it is configured; what is not promised is asked by name only.
  public let isPromised: Bool
  /// Whether what is wrong with the beginning of a history is wrong with all of it.
  let isPrefixClosed: Bool
  let examine: @Sendable (History) throws(SpecificationError) -> Assessment

  /// Creates a judge.
  public init(
    _ property: String, needsWholeRun: Bool = false, isPromised: Bool = true,
    isPrefixClosed: Bool = false,
    examine: @escaping @Sendable (History) throws(SpecificationError) -> Assessment
  ) {
    self.property = property
    self.needsWholeRun = needsWholeRun
    self.isPromised = isPromised
    self.isPrefixClosed = isPrefixClosed
    self.examine = examine
  }
}

/// Which properties are judged besides the machine's own rules.
public struct ScenarioJudges: Sendable {
  /// What is asked about what clients saw, in this order.
  public var histories: [HistoryJudge]
  /// Whether operations must complete after the faults have healed.
  public var progress: Bool
  /// The places that some run of a campaign must reach.
  public var goals: [String]
  /// The places that no run may reach.
  public var forbidden: [String]
  /// The functions that may wait for another client however long it takes.
  public var waitingFunctions: [String]

  /// Creates a bench of judges.
  public init(
    histories: [HistoryJudge], progress: Bool, goals: [String], forbidden: [String] = [],
    waitingFunctions: [String] = []
  ) {
    (self.forbidden, self.waitingFunctions) = (forbidden, waitingFunctions)
    self.histories = histories
    self.progress = progress
    self.goals = goals
  }
}

/// A scenario as the worlds that its seeds make.
public struct SimulationExperiment: Sendable {
  /// The scenario's name.
  public let name: String
  let world: WorldConfiguration
  let deployment: Deployment
  let profile: FaultProfile
  let script: FaultPlan
  /// What is done by hand in every run.
  var interventions: [Intervention]
  /// What is judged besides the machine's own rules.
  public let judges: ScenarioJudges

  /// Creates the experiment.
  public init(
    name: String, world: WorldConfiguration, deployment: Deployment,
    profile: FaultProfile, script: FaultPlan, interventions: [Intervention] = [],
    judges: ScenarioJudges
  ) {
    self.interventions = interventions
    self.name = name
    self.world = world
    self.deployment = deployment
    self.profile = profile
    self.script = script
    self.judges = judges
  }

  /// The names of the evidence that a campaign must show: every trouble that is configured.
  public var owedEvidence: [String] {
    let kinds = FaultKind.allCases.filter { kind in
      profile.entries.contains { $0.parameters.kind == kind }
        || script.entries.contains { $0.fault.kind == kind }
    }
    // Clocks that run fast or slow must move timers.
    let drifts = world.driftMost > 0 ? [FaultEvidence.Effect.timersShifted.name] : []
    return kinds.map(\.evidence) + world.links.owedEvidence + drifts
  }

  /// The world of a seed before its first event.
  public func world(
    seed: UInt64, recording: RecordingLevel, without omissions: Omissions = Omissions()
  ) -> Simulator {
    let randomness = Randomness(seed: seed)
    var configuration = world
    if profile.isSwarm { configuration.links = world.links.swarmed(randomness) }
    let plan = profile.plan(
      for: world.cluster, within: world.chaos, by: randomness, besides: script)
    var simulator = Simulator(
      configuration: omissions.applied(to: configuration), deployment: deployment,
      plan: omissions.applied(to: plan), seed: seed, recording: recording)
    simulator.interventions = interventions
    return simulator
  }

  /// Runs the world of a seed, without what is omitted, and judges it.
  public func run(
    seed: UInt64, recording: RecordingLevel, without omissions: Omissions = Omissions()
  ) -> RunRecord {
    var world = world(seed: seed, recording: recording, without: omissions)
    do throws(InvariantViolation) {
      try turn(&world, by: omissions)
    } catch {
      return judge(world, seed: seed, violation: error, isWhole: true)
    }
    return complete(&world, seed: seed)
  }

  /// Runs futures of a seed's world: from one of its events on, all that is drawn by chance is drawn anew.
  ///
  /// The first future keeps its chance. The world is run up to the event once, without a record, and
  /// every future begins with a copy of it.
  public func futures(seed: UInt64, from turn: Turn) -> [RunRecord] {
    var past = world(seed: seed, recording: .none)
    guard (try? past.run(before: turn.event)) != nil else { return [] }
    return (0..<UInt64(turn.count)).map { number in
      var world = past
      if number > 0 { world.drawAnew(number) }
      if turn.isSkipped { world.skipEvent() }
      return complete(&world, seed: seed, until: turn.horizon)
    }
  }

  /// The run of a seed before its first event, to be studied.
  public func study(seed: UInt64) -> StudiedRun { StudiedRun(of: self, seed: seed) }

  /// Runs a world on to its end or to a horizon, unless something is wrong before, and judges it.
  private func complete(
    _ world: inout Simulator, seed: UInt64, until horizon: Instant? = nil
  ) -> RunRecord {
    var violation: InvariantViolation?
    var isWhole = true
    do throws(InvariantViolation) {
      let watchers = watchers
      if let horizon {
        try world.run(until: horizon)
        isWhole = false
      } else if watchers.isEmpty {
        try world.run()
      } else {
        isWhole = try world.run { history in
          watchers.allSatisfy { (try? $0.examine(history))?.outcome != .invalid }
        }
      }
      if isWhole, !world.isAtLimit { try world.finish() }
    } catch {
      violation = error
    }
    return judge(world, seed: seed, violation: violation, isWhole: isWhole)
  }

  /// What a world says that has come to its end, to a violation, or as far as somebody wanted.
  func judge(
    _ world: Simulator, seed: UInt64, violation: InvariantViolation?, isWhole: Bool
  ) -> RunRecord {
    let judgement = Judgement(
      of: world, violation: violation, judges: judges, contract: profile.contract, scenario: name,
      seed: seed,
      isWhole: isWhole)
    return RunRecord(
      outcome: judgement.outcome, evidence: judgement.evidence, world: world.configuration,
      plan: world.plan, history: world.history, recorder: world.recorder)
  }

  /// Runs a world up to where it leaves the course of its seed, and changes what is to be different.
  private func turn(
    _ world: inout Simulator, by omissions: Omissions
  ) throws(InvariantViolation) {
    var turns: [(at: Instant, change: (inout Simulator) -> Void)] = []
    if !omissions.troubles.isEmpty {
      turns.append((omissions.since, { $0.changeLinks(omissions.applied(to:)) }))
    }
    if omissions.neighbour > 0 {
      turns.append((omissions.drawsAnewFrom, { $0.drawAnew(omissions.neighbour) }))
    }
    for turn in turns.sorted(by: { $0.at < $1.at }) {
      try world.run(until: turn.at)
      turn.change(&world)
    }
  }

  /// The judges who can tell from the beginning of a history that all of it is wrong.
  private var watchers: [HistoryJudge] {
    world.stopsEarly ? judges.histories.filter(\.isPrefixClosed) : []
  }
}

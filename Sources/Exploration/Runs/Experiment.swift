public import Histories
public import ProtocolKit
public import Simulation

/// Something that can be run with a seed: one scenario, or another variant of it for every seed.
public struct Experiment: Sendable {
  /// The scenario's name.
  public let name: String

  /// The places that some run of a campaign must reach.
  public let goals: [String]

  /// The names of the evidence that a campaign must show: every trouble that is configured.
  public let owedEvidence: [String]

  /// The external programs that it runs, if any; `study` gives nothing for them, since its users fork worlds.
  package var programs: ExternalPrograms?
  /// What makes the world of a seed, if there is one.
  package var simulation: (@Sendable (_ seed: UInt64) -> SimulationExperiment)?

  /// Which roles its random faults can never hit.
  package var reach: FaultReach = FaultReach()
  /// The finding that a campaign must come upon, if any.
  package var expected: ExpectedFinding?

  private let runWorld: @Sendable (UInt64, RecordingLevel, Omissions) -> RunRecord
  private let runFutures: @Sendable (UInt64, Turn) -> [RunRecord]
  private let openStudy: @Sendable (UInt64) -> StudiedRun?

  /// Creates an experiment from the functions that run the world of a seed, or futures of it, and judge
  /// it, and from the one that hands it out to be studied.
  public init(
    name: String, goals: [String], owedEvidence: [String],
    futures: @escaping @Sendable (_ seed: UInt64, _ turn: Turn) -> [RunRecord] = { _, _ in [] },
    study: @escaping @Sendable (_ seed: UInt64) -> StudiedRun? = { _ in nil },
    run:
      @escaping @Sendable (_ seed: UInt64, _ recording: RecordingLevel, _ without: Omissions) ->
      RunRecord
  ) {
    self.name = name
    self.goals = goals
    self.owedEvidence = owedEvidence
    (runWorld, runFutures, openStudy) = (run, futures, study)
  }

  /// Runs the world of a seed, without what is omitted, and judges it.
  public func run(
    seed: UInt64, recording: RecordingLevel = .none, without omissions: Omissions = Omissions()
  ) -> RunRecord {
    runWorld(seed, recording, omissions)
  }

  /// Runs futures of a seed's world, each from one of its events on, and judges them.
  public func futures(seed: UInt64, from turn: Turn) -> [RunRecord] { runFutures(seed, turn) }

  /// The run of a seed before its first event, to be studied; nil if there is no world behind it.
  public func study(seed: UInt64) -> StudiedRun? { openStudy(seed) }
}

/// A finished run: what it says, and what was written down.
public struct RunRecord: Sendable {
  /// What the run says about the system.
  public var outcome: Outcome
  /// What a violation rests on, if there is one.
  public private(set) var evidence: Evidence?
  /// The world as the seed made it.
  public let world: WorldConfiguration
  /// The faults that were planned.
  public let plan: FaultPlan
  /// What clients saw.
  public let history: History
  /// Digests and events, as far as they were asked for.
  public let recorder: TraceRecorder
  /// What the rules measured, with every sample.
  public var metrics: [Metric] = []
  /// The last changes of the fields that a violation involves, if they were looked for.
  package internal(set) var fieldChanges: [FieldChange] = []

  /// Takes the finding back, which leaves the run undecided for a reason.
  package mutating func withdrawFinding(because reason: String) {
    outcome.withdrawFinding(because: reason)
    evidence = nil
  }
}

import Terminal
import Determinism
import Exploration
import OrreryPlatform
import OrreryWorkers
import Scenarios

/// What campaigns make of one known bug: whether they find it from fresh seeds, and how soon.
struct ZooSearch {
  /// One campaign that began with seeds of its own.
  struct Start {
    /// What it found, or nil if its time ran out.
    let finding: Finding?
    /// How many runs that took.
    let runs: UInt64
    /// How many seconds that took.
    let seconds: Double
    /// How many events the run has that shows it.
    let events: UInt64
    /// What is left of it once nothing more can be left out, if that was wanted.
    var shrunk: Shrunk?
  }

  /// A run that was made small.
  struct Shrunk {
    let events: UInt64
    /// Whether its capsule says FIXED once the bug is switched off.
    let isFixable: Bool
  }

  /// How many runs without the bug follow for each that it took to find it.
  private static let cleanFactor: UInt64 = 10
  private static let leastClean: UInt64 = 100

  /// The scenario that plants the bug.
  let scenario: String
  /// The campaigns, each with seeds of its own.
  private(set) var starts: [Start] = []
  /// How many runs the same scenario had without the bug.
  private(set) var cleanRuns: UInt64 = 0
  /// What broke without the bug: a false alarm, or a bug that was not planted.
  private(set) var falseAlarm: Finding?

  /// Looks for the bug of a scenario, and then for anything in the scenario without it.
  init(
    _ file: ScenarioFile, without clean: ScenarioFile, starts count: Int, seed: UInt64, jobs: Int,
    patience: TimeInterval, shrink: (RunReference) throws(CommandFailure) -> Shrunk?
  ) throws(CommandFailure) {
    scenario = file.scenario.name
    for number in 0..<UInt64(count) where !Interrupt.isRequested {
      let seeds = CampaignSeeds.drawn(from: seed &+ number)
      var start = try Self.search(file, seeds: seeds, jobs: jobs, for: patience)
      if let seed = start.finding?.seed {
        start.shrunk = try shrink(RunReference(scenario: file.reference, seed: seed))
      }
      starts.append(start)
    }
    let wanted = max(Self.leastClean, (median(of: \.runs) ?? 0) * Self.cleanFactor)
    let rest = try Self.search(
      clean, seeds: .drawn(from: seed), jobs: jobs, for: patience, runLimit: wanted)
    (cleanRuns, falseAlarm) = (rest.runs, rest.finding)
  }

  /// How many of the campaigns found it.
  var foundCount: Int { starts.count { $0.finding != nil } }

  /// Whether every capsule that was made would show a mend.
  var isFixable: Bool { starts.allSatisfy { $0.shrunk?.isFixable ?? true } }

  /// The property that it breaks, as the first campaign that found it says.
  var property: String? { starts.compactMap(\.finding).first?.property }

  /// The middle one of what the campaigns that found it needed; nil if none did.
  func median<Quantity: Comparable>(of quantity: (Start) -> Quantity) -> Quantity? {
    let found = starts.filter { $0.finding != nil }.map(quantity).sorted()
    return found.isEmpty ? nil : found[found.count / 2]
  }

  /// The shortest run that any campaign led to, and how long the middle one of them is.
  ///
  /// The shortest stands for the schedule that somebody would write by hand: no shorter one is known.
  var shrunk: (least: UInt64, median: UInt64)? {
    let events = starts.compactMap(\.shrunk?.events).sorted()
    return events.first.map { ($0, events[events.count / 2]) }
  }

  private static func search(
    _ file: ScenarioFile, seeds: CampaignSeeds, jobs: Int, for patience: TimeInterval,
    runLimit: UInt64 = .max
  ) throws(CommandFailure) -> Start {
    let began = Date()
    var runs: UInt64 = 0
    var campaign = try Campaign(
      of: [file.scenario.name], seeds: seeds, runLimit: runLimit, workers: jobs,
      in: ProcessWorkers([file], interruption: .ignored))
    let witness = try campaign.firstFinding(
      isEnough: { Interrupt.isRequested || Date().timeIntervalSince(began) > patience },
      receive: { runs += 1 })
    return Start(
      finding: witness?.outcome.finding, runs: witness.map { $0.run.ordinal + 1 } ?? runs,
      seconds: Date().timeIntervalSince(began), events: witness?.outcome.events ?? 0)
  }
}

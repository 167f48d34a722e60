import Determinism
import Exploration
import OrreryPlatform
import ProtocolKit
import Reporting
import Terminal

/// Which runs a campaign has and when it stops, as its options and a resumed campaign determine together.
struct CampaignExtent {
  /// The largest part of a campaign's time that is set aside for shrinking, so that the search keeps the rest.
  private static let largestShareOfShrinking: Double = 0.5

  let seeds: CampaignSeeds
  let part: CampaignPart
  let limits: CampaignLimits
  /// The time at which the campaign must end; nil without a limit on its time.
  let deadline: Date?
  /// The findings that do not fail the campaign, and so do not count towards its limit on failures.
  var tolerated: Baseline?
  /// See `CampaignOptions.forecast`.
  let forecast: (TimeInterval) -> String?
  /// See `CampaignOptions.causes`.
  let causes: TestCauses?
  /// See `CampaignOptions.laps`.
  let laps: TestLaps?
  /// See `CampaignOptions.control`.
  var control: TestControl?
  private let mostFailures: Int
  /// How many seconds shrinking may take for each finding.
  private let secondsToShrink: TimeInterval
  private let callersReasonToStop: (CampaignResult) -> String?
  /// How many distinct behaviours the runs have shown, and when that number last grew.
  private var behaviours: (count: Int, since: Date)

  /// Fills in what the options leave open from the campaign that is resumed, if any, and otherwise from defaults.
  init(_ options: CampaignOptions, since began: Date, resuming earlier: RecordedCampaign?) {
    part = options.part ?? earlier?.header.part ?? .all
    limits = CampaignLimits(options, resuming: earlier?.limits)
    deadline = limits.seconds.map(began.addingTimeInterval)
    (control, laps) = (options.control, options.laps)
    mostFailures = options.mostFailures ?? .max
    secondsToShrink = options.timeToShrink?.timeInterval ?? 0
    (callersReasonToStop, forecast) = (options.reasonToStop, options.forecast)
    (behaviours, causes) = ((0, began), options.causes)
    seeds =
      options.seeds ?? earlier.flatMap { CampaignSeeds(option: $0.header.seeds) }
      // This is a campaign's only use of real randomness, and its header says what was drawn.
      ?? .drawn(from: UInt64.random(in: 0 ... .max))
  }

  /// The greatest number of runs, counted over all shards; nil without such a limit.
  var runLimit: UInt64? { limits.runs.map(UInt64.init) }

  /// Returns why a campaign with this result so far has to stop, or nil if it may go on.
  mutating func reasonToStop(_ result: CampaignResult) -> String? {
    let now: Date = Date()
    if result.behaviours.count > behaviours.count { behaviours = (result.behaviours.count, now) }
    if Interrupt.isRequested { return "interrupted" }
    let hasNeverStarted: Bool = result.hasNeverStarted
    if hasNeverStarted, result.runs >= ScenarioFile.bootsToTry, result.unrunScenarios.isEmpty {
      return "the cluster does not start"
    }
    if let deadline, now >= deadline { return "its time is over" }
    let reserve: TimeInterval = min(
      secondsToShrink * Double(result.groups.count),
      (limits.seconds ?? 0) * Self.largestShareOfShrinking)
    if let deadline, now + reserve >= deadline { return "the rest of its time is for shrinking" }
    if let deadline, let causes,
      now + causes.reserve(for: result, of: limits.seconds ?? 0) >= deadline
    {
      return "the rest of its time is for finding causes"
    }
    let failures: Int = result.groups.count {
      tolerated?.isNew($0) != false && causes?.mayBeSensitiveToLoad($0) != true
        && !$0.mayBeOfLeftovers
    }
    if failures >= mostFailures, !hasNeverStarted { return "enough distinct failures" }
    if let patience = limits.quiet_seconds, now.timeIntervalSince(behaviours.since) >= patience {
      return "nothing new for \(Int(patience)) s"
    }
    return callersReasonToStop(result)
  }
}

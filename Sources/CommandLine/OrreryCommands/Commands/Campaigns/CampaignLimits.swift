import Determinism
import OrreryPlatform

/// When a campaign ends; one that is gone on with keeps its limits, unless it is given others.
struct CampaignLimits: Codable, Equatable {
  /// How many runs it has at the most, counted over all of its parts.
  var runs: Int?
  /// How long each of its processes may take.
  var seconds: TimeInterval?
  /// For how long nothing new may be seen.
  var quiet_seconds: TimeInterval?
}

extension CampaignLimits {
  init(_ arguments: ParsedArguments, otherwise earlier: CampaignLimits?) {
    self.init(
      runs: arguments[.runs], seconds: arguments[.budget]?.timeInterval,
      quiet_seconds: arguments[.untilQuiet]?.timeInterval)
    guard self == CampaignLimits() else {
      // More time for one part does not give it more runs than the others have.
      if arguments[.part] != nil { runs = runs ?? earlier?.runs }
      return
    }
    // Without any limit a campaign has a thousand runs.
    self = earlier ?? CampaignLimits(runs: arguments[.seeds] == nil ? 1_000 : nil)
  }
}

extension Nanoseconds {
  /// The span in seconds, for deadlines in real time.
  var timeInterval: TimeInterval { TimeInterval(count) / 1e9 }
}

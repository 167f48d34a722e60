import Determinism
import Exploration
import OrreryPlatform

/// The limits at which a campaign ends.
///
/// They are stored in its results, so that a resumed campaign can keep them.
struct CampaignLimits: Codable, Equatable {
  /// The greatest number of runs, counted over all shards.
  var runs: Int?
  /// The real time that each process of the campaign may take.
  var seconds: TimeInterval?
  /// For how long the campaign goes on without seeing a new behaviour.
  var quiet_seconds: TimeInterval?
}

extension CampaignLimits {
  /// The number of runs of a campaign that has neither a limit nor a range of seeds, and would otherwise never end.
  private static let defaultRuns: Int = 1_000

  /// Takes the limits from the options if those have any, and otherwise from the resumed campaign or the default.
  init(_ options: CampaignOptions, resuming earlier: CampaignLimits?) {
    guard options.limits == CampaignLimits() else {
      self = options.limits
      // More time for one shard does not give it more runs than the other shards have.
      if options.part != nil { runs = runs ?? earlier?.runs }
      return
    }
    let hasRange: Bool = if case .range? = options.seeds { true } else { false }
    self = earlier ?? CampaignLimits(runs: hasRange ? nil : Self.defaultRuns)
  }
}

extension Nanoseconds {
  /// The span in seconds, for deadlines in real time.
  var timeInterval: TimeInterval { TimeInterval(count) / 1e9 }
}

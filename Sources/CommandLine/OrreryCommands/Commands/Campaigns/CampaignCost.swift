import Exploration
import OrreryPlatform

/// The CPU time that this process and its descendants spend on the runs of a campaign of real servers.
final class CampaignCost {
  /// Nil if the time would not be that of the counted runs.
  private var start: Double?
  private(set) var milliseconds: Int?

  private static var seconds: Double? { ProcessActivity(of: getpid())?.processorSeconds }

  func begin(of files: [ScenarioFile], after earlier: CampaignResult) {
    if earlier.runs == 0, files.allSatisfy(\.runsServers) { start = Self.seconds }
  }

  func end() {
    guard let start, let now = Self.seconds else { return }
    milliseconds = Int((now - start) * 1_000)
  }
}

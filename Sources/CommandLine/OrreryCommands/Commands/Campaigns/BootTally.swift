import Exploration
import OrreryWorkers
import Scenarios
import Terminal

/// Counts how many distinct boots the runs of a campaign had, since a pass on few boots says less.
///
/// It also hears from the workers whether their snapshots were faithful, and which run they did not finish.
final class BootTally {
  /// The number of boots that needs no warning.
  ///
  /// With fewer, a value that one boot in ten draws is often missed.
  private static let enoughBoots: Int = 20

  private let files: [ScenarioFile]
  /// For each scenario, its runs and their boots; counting stops when there are enough boots.
  private var counts: [(runs: Int, boots: Set<UInt64>)]
  /// Whether a run from a snapshot differed from its run from the start, so that no unchecked run can be trusted.
  private var hasSnapshotMismatch: Bool = false
  /// The run that had been under way for longest when the campaign was stopped.
  private(set) var unfinished: Question?
  /// What each node had logged in that run.
  private(set) var unfinishedLogs: [String: String] = [:]

  init(_ files: [ScenarioFile]) {
    self.files = files
    counts = files.map { _ in (0, []) }
  }

  /// Returns the pool for the campaign's runs, whose workers use snapshots and report to this tally.
  func makeWorkers() -> ProcessWorkers {
    var workers: ProcessWorkers = ProcessWorkers(files, interruption: .ignored, usesSnapshots: true)
    workers.onSnapshotMismatch = { self.hasSnapshotMismatch = true }
    workers.onUnfinished = {
      (self.unfinished, self.unfinishedLogs) = ($0, $1.texts(ofSeed: $0.seed))
    }
    return workers
  }

  func add(_ run: CampaignRun) {
    guard counts[run.scenario].boots.count < Self.enoughBoots else { return }
    counts[run.scenario].runs += 1
    counts[run.scenario].boots.insert(run.seed / files[run.scenario].experiment.runsPerBoot)
  }

  /// The sentence that keeps a campaign from passing if a snapshot was unfaithful; otherwise empty.
  var omissions: [String] {
    guard hasSnapshotMismatch else { return [] }
    return [
      "a run differed when it began at a snapshot, so others may be wrong; set ORRERY_SNAPSHOTS=off"
    ]
  }

  /// Returns a warning if the runs of the scenario at an index shared too few boots, and otherwise nil.
  func shortage(ofScenarioAt index: Int) -> String? {
    let (runs, boots) = counts[index]
    guard boots.count < min(runs, Self.enoughBoots) else { return nil }
    let scenario: Scenario = files[index].scenario
    return "\(runs) runs of \(scenario.name) shared "
      + TextLayout.counted(boots.count, noun: "boot")
      + (scenario.variations.isEmpty ? "" : ", and `varies` is drawn once per boot")
      + "; for more boots, lower system.options.runs_per_boot"
  }
}

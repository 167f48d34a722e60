import Exploration
import Reporting
import Scenarios
import Terminal

/// How a campaign's runs have shared their boots, which limits what a pass says.
final class BootTally {
  /// With fewer, a value that one boot in ten draws is often missed.
  private static let enoughBoots: Int = 20

  /// Whether a branch differed from its run, so that no unchecked one can be trusted.
  private var hasWrongBranch: Bool = false
  private var files: [ScenarioFile] = []
  private var counts: [(runs: Int, boots: Set<UInt64>)] = []
  /// The run that had been under way for longest when the campaign was stopped.
  private(set) var unfinished: Question?

  /// Begins the tally; the workers tell it of wrong branches.
  func makeWorkers(for files: [ScenarioFile]) -> ProcessWorkers {
    (self.files, counts) = (files, files.map { _ in (0, []) })
    var workers: ProcessWorkers = ProcessWorkers(files, interruption: .ignored, usesSnapshots: true)
    workers.noteWrongBranch = { self.hasWrongBranch = true }
    workers.noteUnfinished = { self.unfinished = $0 }
    return workers
  }

  func add(_ run: CampaignRun) {
    guard counts[run.scenario].boots.count < Self.enoughBoots else { return }
    counts[run.scenario].runs += 1
    counts[run.scenario].boots.insert(run.seed / files[run.scenario].experiment.runsPerBoot)
  }

  func amend(_ review: inout CampaignReview) {
    review.bootShortages = shortages
    guard hasWrongBranch else { return }
    review.omissions.append(
      "a run differed when it began at a snapshot, so others may be wrong; set ORRERY_SNAPSHOTS=off"
    )
  }

  private var shortages: [String] {
    zip(files, counts).filter { $1.boots.count < min($1.runs, Self.enoughBoots) }.map {
      "\($1.runs) runs of \($0.scenario.name) shared "
        + TextLayout.counted($1.boots.count, noun: "boot")
        + ($0.scenario.variations.isEmpty ? "" : ", and `varies` is drawn once per boot")
        + "; for more boots, lower system.options.runs_per_boot"
    }
  }
}

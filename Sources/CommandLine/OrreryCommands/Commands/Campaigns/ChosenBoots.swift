import Exploration
import Scenarios
import Simulation

/// The boots with which a campaign covers the variants of a scenario.
///
/// Its header keeps them, so that `merge` needs no scenario and `--resume` goes on with the same seeds.
struct ChosenBoots: Codable, Equatable {
  /// The first seed of each.
  private let seeds: [String]
  /// How many runs of the scenario draw every value.
  let runs_for_values: UInt64?

  /// Nil unless the campaign draws its seeds, and the scenario varies and runs external programs.
  init?(of file: ScenarioFile, among all: CampaignSeeds) {
    guard file.runsPrograms, case .drawn(let base) = all,
      let cover = VariantCover(of: file.scenario, from: base)
    else { return nil }
    seeds = cover.boots.map { SeedText.format($0) }
    runs_for_values = cover.bootsForValues.map { UInt64($0) * file.experiment.runsPerBoot }
  }

  var boots: [UInt64] { seeds.compactMap { try? SeedText.parse($0) } }

  var isReadable: Bool { boots.count == seeds.count }

  func mayHave(_ seed: UInt64) -> Bool {
    boots.contains { seed &- $0 < ExternalPrograms.mostRunsPerBoot }
  }
}

extension CampaignHeader {
  /// The chosen boots of each scenario, in their order.
  var firstBoots: [[UInt64]] { scenarios.map { boots?[$0]?.boots ?? [] } }
}

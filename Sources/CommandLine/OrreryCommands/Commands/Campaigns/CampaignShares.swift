import Exploration
import OrreryPlatform
import Scenarios
import Terminal

/// How many turns each scenario of a campaign has in a round.
struct CampaignShares {
  let files: [ScenarioFile]
  let seeds: CampaignSeeds

  /// Without `--balance`: a scenario that varies has many configurations to search.
  ///
  /// Where the seeds are given, every scenario has each of them once.
  var usual: [Int] {
    guard case .drawn = seeds else { return files.map { _ in 1 } }
    return files.map {
      $0.scenario.variations.isEmpty && $0.scenario.extremes == nil
        ? 1 : CampaignHeader.shareOfVarying
    }
  }

  /// With `--balance`: the pilot has the campaign's own first seeds, so every part computes the same shares.
  func balanced(for header: CampaignHeader, in context: CommandContext) throws(CommandFailure)
    -> [Int]
  {
    guard files.count > 1 else { return usual }
    let runs: Int = MarkBalance.pilotRuns * files.count
    if !context.options.isQuiet {
      StandardError.write(
        "\(Program.name) fuzz: a pilot of \(runs) runs finds out which marks are rare\n")
    }
    var balance: MarkBalance = MarkBalance(scenarios: files.count)
    var pilot: Campaign<ProcessWorkers> = try Campaign(
      of: files.map(\.scenario.name), seeds: seeds, runLimit: UInt64(runs), workers: header.jobs,
      in: ProcessWorkers(files, interruption: .ignored, usesSnapshots: true))
    pilot.shareBoots(of: files.map(\.experiment), beginningWith: header.firstBoots)
    try pilot.run(
      isEnough: { Interrupt.isRequested || context.product.limits.isOver },
      receive: { outcome, run in balance.add(outcome.marks.map(\.name), of: run.scenario) })
    return balance.shares(beyond: usual)
  }
}

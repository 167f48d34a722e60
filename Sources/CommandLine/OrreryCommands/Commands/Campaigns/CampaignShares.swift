import Exploration
import OrreryPlatform
import OrreryWorkers
import Scenarios
import Terminal

/// How many turns each scenario of a campaign has in a round.
struct CampaignShares {
  let files: [ScenarioFile]
  let seeds: CampaignSeeds

  /// The shares without `--balance`.
  ///
  /// A scenario that varies gets more turns, since it has many configurations.
  ///
  /// Where the seeds are given, every scenario has each of them once.
  var usual: [Int] {
    guard case .drawn = seeds else { return files.map { _ in 1 } }
    return files.map {
      $0.scenario.variations.isEmpty && $0.scenario.extremes == nil
        ? 1 : CampaignHeader.shareOfVarying
    }
  }

  /// Returns the shares for `--balance`, from a pilot campaign that finds out which scenarios reach rare marks.
  ///
  /// The pilot has the campaign's own first seeds, so every shard computes the same shares.
  func balanced(for header: CampaignHeader, in context: CommandContext) throws(CommandFailure)
    -> [Int]
  {
    guard files.count > 1 else { return usual }
    let runs: Int = MarkBalance.pilotRuns * files.count
    if !context.options.isQuiet {
      StandardError.write(
        "\(context.verb): a pilot of \(runs) runs finds out which marks are rare\n")
    }
    var balance: MarkBalance = MarkBalance(scenarios: files.count)
    let schedule: RoundRobinSchedule = RoundRobinSchedule(
      shares: files.map { _ in 1 }, seeds: seeds, runLimit: UInt64(runs),
      runsPerBoot: files.map(\.experiment.runsPerBoot), firstBoots: header.firstBoots)
    var pilot: Campaign<ProcessWorkers> = try Campaign(
      of: files.map(\.scenario.name), schedule: schedule, workers: header.jobs,
      in: ProcessWorkers(files, interruption: .ignored, usesSnapshots: true))
    try pilot.run(
      isEnough: { Interrupt.isRequested || context.product.limits.isOver },
      receive: { outcome, run in balance.add(outcome.marks.map(\.name), of: run.scenario) })
    return balance.shares(beyond: usual)
  }
}

import Simulation

/// The usual schedule of a campaign: the scenarios take turns, round after round, and every run is made.
///
/// A run's scenario and seed follow from its ordinal alone, so a campaign can be sharded and resumed.
package struct RoundRobinSchedule: CampaignSchedule {
  /// One slot of a round: a scenario, and which of that scenario's turns in the round the slot is.
  private struct Turn {
    let scenario: Int
    let number: UInt64
  }

  /// A worker holds several runs, so that it stays busy while the campaign's process sleeps or handles a result.
  package let queueLength: Int = 4
  package let part: CampaignPart

  private let shares: [Int]
  private let turns: [Turn]
  private let seeds: CampaignSeeds
  private let runLimit: UInt64
  /// For each scenario, how many consecutive seeds share a boot; empty if no scenario shares boots.
  private let runsPerBoot: [UInt64]
  /// For each scenario, the seeds that share the start of a test program; may be empty.
  private var sharedStarts: [SharedStarts?] = []
  /// For each scenario, the boots that come before the randomly drawn ones; may be empty.
  private let firstBoots: [[UInt64]]
  /// The runs before `nextOrdinal` that no worker holds and that have not ended.
  ///
  /// The last one is handed out first.
  private var pending: [CampaignRun] = []
  private var nextOrdinal: UInt64

  /// Creates a schedule of at most `runLimit` runs, which leaves out those that have already `ended`.
  ///
  /// `shares` holds the number of turns that each scenario has in a round. If `runsPerBoot` is given, the runs
  /// that share a boot go to the same worker.
  package init(
    shares: [Int], seeds: CampaignSeeds, runLimit: UInt64, without ended: EndedRuns = EndedRuns(),
    runsPerBoot: [UInt64] = [], firstBoots: [[UInt64]] = []
  ) {
    precondition(!shares.isEmpty && shares.allSatisfy { $0 > 0 }, "every scenario has a turn")
    precondition(runsPerBoot.isEmpty || runsPerBoot.count == shares.count)
    precondition(firstBoots.isEmpty || firstBoots.count == shares.count)
    self.shares = shares
    turns = (0..<(shares.max() ?? 1)).flatMap { number in
      shares.indices.filter { shares[$0] > number }
        .map { Turn(scenario: $0, number: UInt64(number)) }
    }
    self.seeds = seeds
    self.runLimit = runLimit
    self.runsPerBoot = runsPerBoot.contains { $0 > 1 } ? runsPerBoot : []
    self.firstBoots = firstBoots
    part = ended.part
    nextOrdinal = ended.next
    pending = ended.missing.reversed().compactMap { run(at: $0) }
  }

  /// This schedule, in which the runs that share the start of a test program go to the same worker.
  package func grouping(by experiments: [Experiment]) -> RoundRobinSchedule {
    precondition(experiments.count == shares.count, "each scenario has an experiment")
    var schedule: RoundRobinSchedule = self
    schedule.sharedStarts = experiments.map(\.programs?.sharedStarts)
    return schedule
  }

  /// Prefers a run with the worker's own boot, then one whose boot no worker has, and then any run.
  package mutating func nextRun(forWorkerAt index: Int, latestRuns: [CampaignRun?]) -> CampaignRun?
  {
    guard let longestBoot = (runsPerBoot + sharedStarts.compactMap { $0?.span }).max() else {
      return pending.popLast() ?? takeFreshRun()
    }
    // The window spans a whole boot of every turn, and another boot for every worker.
    let window: Int = Int(longestBoot) * (turns.count + latestRuns.count)
    while pending.count < window, let run = takeFreshRun() { pending.insert(run, at: 0) }
    let preferred: Int? =
      pending.lastIndex { sharesBoot($0, with: latestRuns[index]) }
      ?? pending.lastIndex { run in !latestRuns.contains { sharesBoot(run, with: $0) } }
    return preferred.map { pending.remove(at: $0) } ?? pending.popLast()
  }

  package mutating func takeBack(_ runs: [CampaignRun]) { pending += runs }

  /// Does nothing, because this schedule makes every run whatever the earlier runs have shown.
  package func record(_ outcome: Outcome, of run: CampaignRun) {}

  private func sharesBoot(_ run: CampaignRun, with other: CampaignRun?) -> Bool {
    guard let other, other.scenario == run.scenario else { return false }
    if let starts = sharedStarts.isEmpty ? nil : sharedStarts[run.scenario] {
      return starts.group(run.seed).map { $0 == starts.group(other.seed) } ?? false
    }
    let bootLength: UInt64 = runsPerBoot.isEmpty ? 1 : runsPerBoot[run.scenario]
    return other.seed / bootLength == run.seed / bootLength
  }

  private mutating func takeFreshRun() -> CampaignRun? {
    guard let run = run(at: nextOrdinal) else { return nil }
    nextOrdinal += part.count
    return run
  }

  /// Returns the run that has an ordinal, or nil if the campaign ends before that ordinal.
  private func run(at ordinal: UInt64) -> CampaignRun? {
    guard ordinal < runLimit else { return nil }
    let (round, slot) = ordinal.quotientAndRemainder(dividingBy: UInt64(turns.count))
    let turn: Turn = turns[Int(slot)]
    let share: UInt64 = UInt64(shares[turn.scenario])
    let bootLength: UInt64 = runsPerBoot.isEmpty ? 1 : runsPerBoot[turn.scenario]
    let chosen: [UInt64] = firstBoots.isEmpty ? [] : firstBoots[turn.scenario]
    return seeds.seed(round * share + turn.number, runsPerBoot: bootLength, chosen: chosen).map {
      CampaignRun(ordinal: ordinal, scenario: turn.scenario, seed: $0)
    }
  }
}

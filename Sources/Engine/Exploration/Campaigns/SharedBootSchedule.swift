/// The schedule for several tests of one cluster: a worker boots a seed once, and runs every test from that boot.
///
/// Each test is a scenario, and gets the ordinals and seeds that it would have in a campaign of its own. A test
/// gets no more runs after its first finding.
package struct SharedBootSchedule: CampaignSchedule {
  /// A worker holds one run at a time, so that no run is queued for a test that has just failed.
  package let queueLength: Int = 1
  package let part: CampaignPart = .all

  private let seeds: CampaignSeeds
  private let runLimit: UInt64
  private let runsPerBoot: UInt64
  private let firstBoots: [UInt64]
  /// For each test, whether one of its runs has had a finding.
  private var hasFailed: [Bool]
  /// The runs of the boots before `nextBoot` that no worker holds, in the order in which they are handed out.
  private var pending: [CampaignRun] = []
  private var nextBoot: UInt64 = 0

  /// Creates a schedule that gives each of `testCount` tests at most `runLimit` runs.
  ///
  /// `runsPerBoot` consecutive seeds share a boot, and `firstBoots` come before the randomly drawn boots.
  package init(
    testCount: Int, seeds: CampaignSeeds, runLimit: UInt64, runsPerBoot: UInt64,
    firstBoots: [UInt64] = []
  ) {
    precondition(testCount > 0 && runsPerBoot > 0)
    self.seeds = seeds
    self.runLimit = runLimit
    self.runsPerBoot = runsPerBoot
    self.firstBoots = firstBoots
    hasFailed = Array(repeating: false, count: testCount)
  }

  /// Returns how many of the `available` workers would get a boot, and so are worth starting.
  package func usefulWorkers(of available: Int) -> Int {
    max(1, (0..<UInt64(available)).count { !runs(ofBoot: $0).isEmpty })
  }

  /// Prefers a run of the worker's own boot, then one of a boot whose worker has died, and then opens a new boot.
  package mutating func nextRun(forWorkerAt index: Int, latestRuns: [CampaignRun?]) -> CampaignRun?
  {
    let heldBoots: [UInt64?] = latestRuns.map { $0.map(boot) }
    let preferred: Int? =
      pending.firstIndex { boot(of: $0) == heldBoots[index] }
      ?? pending.firstIndex { !heldBoots.contains(boot(of: $0)) }
    if let preferred { return pending.remove(at: preferred) }
    let fresh: [CampaignRun] = runs(ofBoot: nextBoot)
    guard let first = fresh.first else { return nil }
    nextBoot += 1
    pending += fresh.dropFirst()
    return first
  }

  package mutating func takeBack(_ runs: [CampaignRun]) {
    pending.insert(contentsOf: runs.filter { !hasFailed[$0.scenario] }, at: 0)
  }

  /// Drops the remaining runs of a test that has a finding.
  package mutating func record(_ outcome: Outcome, of run: CampaignRun) {
    guard outcome.finding != nil else { return }
    hasFailed[run.scenario] = true
    pending.removeAll { $0.scenario == run.scenario }
  }

  private func boot(of run: CampaignRun) -> UInt64 { run.ordinal / runsPerBoot }

  /// Returns the runs that the tests without a finding have in a boot; none if the campaign ends before that boot.
  private func runs(ofBoot number: UInt64) -> [CampaignRun] {
    let ordinals: Range<UInt64> = (number * runsPerBoot)..<((number + 1) * runsPerBoot)
    let tests: [Int] = hasFailed.indices.filter { !hasFailed[$0] }
    return ordinals.clamped(to: 0..<runLimit).flatMap { (ordinal: UInt64) -> [CampaignRun] in
      guard let seed = seeds.seed(ordinal, runsPerBoot: runsPerBoot, chosen: firstBoots) else {
        return []
      }
      return tests.map { CampaignRun(ordinal: ordinal, scenario: $0, seed: seed) }
    }
  }
}

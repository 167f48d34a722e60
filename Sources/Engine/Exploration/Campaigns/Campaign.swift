/// The seeds of a campaign, spread over workers; a worker that dies is a finding.
public struct Campaign<Pool: WorkerPool> {
  /// How many runs a worker knows ahead; enough to keep it busy while the campaign sleeps.
  private static var lookahead: Int { 4 }

  private struct Worker {
    let number: Int
    var runs: [CampaignRun] = []
    var isDismissed = false
    /// The last run that it was given, whose boot it has.
    var latest: CampaignRun?
  }

  /// A run's place in a round: a scenario, and which of its turns in the round this is.
  private struct Turn {
    let scenario: Int
    let number: UInt64
  }

  private let scenarios: [String]
  private let shares: [Int]
  private let turns: [Turn]
  private let seeds: CampaignSeeds
  private let runLimit: UInt64
  /// The share of the campaign's runs that are made here.
  private let part: CampaignPart
  private var pool: Pool
  private var workers: [Worker] = []
  /// Runs that come before the next one: a worker died on an earlier one, or they were missing.
  private var returned: [CampaignRun] = []
  private var nextOrdinal: UInt64
  private var isStopping = false
  /// That of each scenario, or none if no boots are shared.
  private var runsPerBoot: [UInt64] = []
  /// The boots with which each scenario begins, or none at all.
  private var firstBoots: [[UInt64]] = []

  /// Creates a campaign of at most `runLimit` runs, each of the named scenarios in turn.
  ///
  /// A scenario has as many turns in each round as its share says, one unless said otherwise. Runs
  /// that have `ended` before are not made again.
  public init(
    of scenarios: [String], shares: [Int]? = nil, seeds: CampaignSeeds, runLimit: UInt64,
    without ended: EndedRuns = EndedRuns(), workers count: Int, in pool: Pool
  ) throws(Pool.Failure) {
    precondition(!scenarios.isEmpty && count > 0, "a campaign needs a scenario and a worker")
    let shares = shares ?? scenarios.map { _ in 1 }
    precondition(shares.count == scenarios.count && shares.allSatisfy { $0 > 0 })
    self.scenarios = scenarios
    self.shares = shares
    turns = (0..<(shares.max() ?? 1)).flatMap { number in
      shares.indices.filter { shares[$0] > number }
        .map { Turn(scenario: $0, number: UInt64(number)) }
    }
    self.seeds = seeds
    self.runLimit = runLimit
    part = ended.part
    nextOrdinal = ended.next
    self.pool = pool
    returned = ended.missing.reversed().compactMap { run(at: $0) }
    for _ in 0..<count { workers.append(Worker(number: try self.pool.start())) }
  }

  /// Gives the runs that have one boot to one worker; call before the first run.
  package mutating func shareBoots(
    of experiments: [Experiment], beginningWith boots: [[UInt64]] = []
  ) {
    let sizes: [UInt64] = experiments.map(\.runsPerBoot)
    runsPerBoot = sizes.contains { $0 > 1 } ? sizes : []
    firstBoots = boots
    returned = returned.compactMap { run(at: $0.ordinal) }
  }

  /// Runs until the seeds are used up or `isEnough` says so; hands out every outcome as it comes.
  public mutating func run(
    isEnough: () -> Bool, receive: (Outcome, CampaignRun) -> Void
  ) throws(Pool.Failure) {
    while !workers.isEmpty {
      if !isStopping, isEnough() { stop() }
      for index in workers.indices { assign(to: index) }
      for event in try pool.wait() {
        switch event {
        case .answered(let worker, .outcome(let outcome)):
          let run = workers[place(of: worker)].runs.removeFirst()
          if !isStopping { receive(outcome, run) }
        case .answered: preconditionFailure("a worker answered what it was not asked")
        case .left(let worker): workers.remove(at: place(of: worker))
        case .died(let worker, let death): try bury(worker, after: death, receive: receive)
        }
      }
    }
  }

  /// Ends every worker; the runs that they are at do not count.
  private mutating func stop() {
    isStopping = true
    pool.stop()
  }

  private func place(of worker: Int) -> Int {
    guard let place = workers.firstIndex(where: { $0.number == worker }) else {
      preconditionFailure("news of worker \(worker), which has ended")
    }
    return place
  }

  private mutating func nextRun() -> CampaignRun? {
    if let run = returned.popLast() { return run }
    guard let run = run(at: nextOrdinal) else { return nil }
    nextOrdinal += part.count
    return run
  }

  /// The first run with the worker's boot, else with a boot that no worker has, else with any.
  private mutating func nextRun(for worker: Worker) -> CampaignRun? {
    guard let most = runsPerBoot.max() else { return nextRun() }
    while returned.count < Int(most) * (turns.count + workers.count), let run = run(at: nextOrdinal)
    {
      returned.insert(run, at: 0)
      nextOrdinal += part.count
    }
    let hasBoot = { [runsPerBoot] (worker: Worker, run: CampaignRun) -> Bool in
      let size: UInt64 = runsPerBoot[run.scenario]
      return worker.latest.map { $0.scenario == run.scenario && $0.seed / size == run.seed / size }
        ?? false
    }
    let place: Int? =
      returned.lastIndex { hasBoot(worker, $0) }
      ?? returned.lastIndex { run in !workers.contains { hasBoot($0, run) } }
    return place.map { returned.remove(at: $0) } ?? returned.popLast()
  }

  /// The run at a place in the campaign, or nil behind its end.
  private func run(at ordinal: UInt64) -> CampaignRun? {
    guard ordinal < runLimit else { return nil }
    let (round, place) = ordinal.quotientAndRemainder(dividingBy: UInt64(turns.count))
    let turn = turns[Int(place)]
    let share = UInt64(shares[turn.scenario])
    let size: UInt64 = runsPerBoot.isEmpty ? 1 : runsPerBoot[turn.scenario]
    let chosen: [UInt64] = firstBoots.isEmpty ? [] : firstBoots[turn.scenario]
    return seeds.seed(round * share + turn.number, runsPerBoot: size, chosen: chosen).map {
      CampaignRun(ordinal: ordinal, scenario: turn.scenario, seed: $0)
    }
  }

  private mutating func assign(to index: Int) {
    guard !isStopping, !workers[index].isDismissed else { return }
    let number = workers[index].number
    while workers[index].runs.count < Self.lookahead, let run = nextRun(for: workers[index]) {
      workers[index].latest = run
      workers[index].runs.append(run)
      pool.ask(
        Question(.outcome(planting: nil), scenario: run.scenario, seed: run.seed), of: number)
    }
    if workers[index].runs.isEmpty {
      workers[index].isDismissed = true
      pool.dismiss(number)
    }
  }

  /// A worker that dies takes the first run it has not answered with it; the others are returned.
  private mutating func bury(
    _ number: Int, after death: Death, receive: (Outcome, CampaignRun) -> Void
  ) throws(Pool.Failure) {
    let worker = workers.remove(at: place(of: number))
    guard !isStopping, !worker.isDismissed else { return }
    if let culprit = worker.runs.first {
      let name = scenarios[culprit.scenario]
      receive(Outcome(trapIn: name, seed: culprit.seed, death: death), culprit)
    }
    returned += worker.runs.dropFirst()
    workers.append(Worker(number: try pool.start()))
  }
}

/// One run of a campaign.
public struct CampaignRun: Codable, Hashable, Sendable {
  /// Its place in the campaign, counted from zero.
  public let ordinal: UInt64
  /// The scenario's place among those of the campaign.
  public let scenario: Int
  /// The seed.
  public let seed: UInt64

  package init(ordinal: UInt64, scenario: Int, seed: UInt64) {
    (self.ordinal, self.scenario, self.seed) = (ordinal, scenario, seed)
  }
}

extension Campaign {
  /// Runs until it is certain which run is the first with a finding, whatever the number of workers.
  ///
  /// Returns it with its outcome, or nil if there is none or `isEnough` said so before; `receive` is called
  /// for every run that ends.
  public mutating func firstFinding(
    isEnough: () -> Bool, receive: () -> Void = {}
  ) throws(Pool.Failure) -> (outcome: Outcome, run: CampaignRun)? {
    var ended = EndedRuns(of: part)
    var witness: (outcome: Outcome, run: CampaignRun)?
    try run(
      isEnough: { isEnough() || witness.map { ended.reaches($0.run.ordinal) } ?? false },
      receive: { outcome, run in
        receive()
        ended.insert(run.ordinal)
        guard outcome.finding != nil, run.ordinal < witness?.run.ordinal ?? .max else { return }
        witness = (outcome, run)
      })
    return witness
  }
}

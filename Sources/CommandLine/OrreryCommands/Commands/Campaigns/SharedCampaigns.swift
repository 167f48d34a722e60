import Exploration
import OrreryPlatform
import OrreryServers
import Reporting
import Scenarios
import Terminal
import Text

/// `fuzz --runner` for several tests of one cluster: a campaign for each, on the same seeds and boots.
///
/// A worker boots a seed once, and runs each test from that snapshot. Such a branch is the run from the start, so
/// a seed of one test replays without the others. A test leaves at its first finding; its story is not told.
struct SharedCampaigns {
  private let context: CommandContext
  private let files: [ScenarioFile]
  private let header: CampaignHeader
  private let boots: BootTally = BootTally()
  private var extent: CampaignExtent
  private var progress: CampaignProgress
  private var sample: DeterminismSample
  /// One for each test, and one of all for the progress and the limits.
  private var standings: [CampaignStanding]
  private var total: CampaignStanding
  /// The runs of each worker's boot that have not ended; it is making the first.
  private var workers: [(number: Int, runs: [CampaignRun])] = []
  private var nextOrdinal: UInt64 = 0

  /// Whether some scenarios are tests of a runner, whose boots may be the same.
  static func suit(_ files: [ScenarioFile]) -> Bool {
    files.count > 1
      && files.allSatisfy { $0.runsServers && !$0.scenario.clients.values(of: "runner").isEmpty }
  }

  init(of files: [ScenarioFile], within extent: CampaignExtent, in context: CommandContext)
    throws(CommandFailure)
  {
    let jobs: Int = context.arguments[.jobs] ?? ProcessInfo.processInfo.activeProcessorCount
    let header: CampaignHeader = CampaignHeader(
      files, extent: extent, jobs: jobs, arguments: context.arguments)
    try header.requireDistinctNames(at: "\(Program.name) fuzz")
    (self.context, self.files, self.header, self.extent) = (context, files, header, extent)
    standings = files.map { CampaignStanding(of: [$0.experiment], part: .all) }
    let total: CampaignStanding = CampaignStanding(of: files.map(\.experiment), part: .all)
    self.total = total
    progress = CampaignProgress(context, began: Date(), extent: extent, from: total.result)
    sample = DeterminismSample(every: CampaignVerification(context: context).every)
  }

  /// Prints a summary for each test, in their order.
  mutating func run() throws(CommandFailure) -> ExitCode {
    context.print(StableJSON.line(header))
    try makeRuns()
    let verification: CampaignVerification = CampaignVerification(context: context)
    if let mismatch = try verification.differs(sample, files: files) {
      _ = verification.tell(mismatch, files: files)
      return .nondeterminism
    }
    var codes: [ExitCode] = []
    for (file, standing) in zip(files, standings) {
      var review: CampaignReview = header.review(of: standing.result)
      boots.amend(&review)
      review.bootShortages.removeAll { !$0.utf8.contains(file.scenario.name.utf8) }
      review.skipsRaces = !file.scenario.preemptsServers
      if Interrupt.isRequested { review.omissions.append("the campaign was interrupted") }
      CampaignText(review, in: context, effort: "shared boots", replay: header.replay).write()
      let isFailure: Bool = !standing.result.groups.isEmpty
      codes.append(isFailure ? .violation : review.isInconclusive ? .inconclusive : .clean)
    }
    return Interrupt.exitCode ?? .worst(codes)
  }

  private mutating func makeRuns() throws(CommandFailure) {
    var pool: ProcessWorkers = boots.makeWorkers(for: files)
    for _ in 0..<header.jobs { try hire(for: [], in: &pool) }
    var isStopping: Bool = false
    while !workers.isEmpty {
      progress.show(total.result)
      if !isStopping, extent.reasonToStop(total.result) != nil {
        isStopping = true
        pool.stop()
      }
      for event in try pool.wait() {
        switch event {
        case .left(let number): workers.removeAll { $0.number == number }
        case .answered(let number, .outcome(let outcome)):
          guard !isStopping, let place = place(of: number) else { continue }
          receive(outcome, of: workers[place].runs.removeFirst())
          assign(to: place, in: &pool)
        case .answered: preconditionFailure("a worker answered what it was not asked")
        case .died(let number, let death):
          guard let place = place(of: number) else { continue }
          let runs: [CampaignRun] = workers.remove(at: place).runs
          guard !isStopping, let run = runs.first else { continue }
          let name: String = header.scenarios[run.scenario]
          receive(Outcome(trapIn: name, seed: run.seed, death: death), of: run)
          try hire(for: Array(runs.dropFirst()), in: &pool)
        }
      }
    }
  }

  private func place(of worker: Int) -> Int? { workers.firstIndex { $0.number == worker } }

  private mutating func hire(for runs: [CampaignRun], in pool: inout ProcessWorkers)
    throws(CommandFailure)
  {
    let first: [CampaignRun] = runs.isEmpty ? nextBoot() : runs
    guard !first.isEmpty else { return }
    workers.append((try pool.start(), first))
    assign(to: workers.count - 1, in: &pool)
  }

  private mutating func assign(to place: Int, in pool: inout ProcessWorkers) {
    let left: [CampaignRun] = workers[place].runs.filter { isOpen($0.scenario) }
    let runs: [CampaignRun] = left.isEmpty ? nextBoot() : left
    workers[place].runs = runs
    guard let run = runs.first else { return pool.dismiss(workers[place].number) }
    pool.ask(
      Question(.outcome(planting: nil), scenario: run.scenario, seed: run.seed),
      of: workers[place].number)
  }

  private func isOpen(_ test: Int) -> Bool { standings[test].result.groups.isEmpty }

  /// The runs of all open tests that have the next boot, with the seeds that each test would have alone.
  private mutating func nextBoot() -> [CampaignRun] {
    let size: UInt64 = files[0].experiment.runsPerBoot
    let ordinals: Range<UInt64> = nextOrdinal..<min(nextOrdinal + size, extent.runLimit ?? .max)
    nextOrdinal = ordinals.upperBound
    var runs: [CampaignRun] = []
    for ordinal in ordinals {
      guard let seed = extent.seeds.seed(ordinal, runsPerBoot: size, chosen: header.firstBoots[0])
      else { continue }
      runs += files.indices.filter { isOpen($0) }.map {
        CampaignRun(ordinal: ordinal, scenario: $0, seed: seed)
      }
    }
    return runs
  }

  private mutating func receive(_ outcome: Outcome, of run: CampaignRun) {
    let ofAll: CampaignRun = CampaignRun(
      ordinal: UInt64(total.result.runs), scenario: run.scenario, seed: run.seed)
    _ = total.add(outcome, of: ofAll)
    sample.add(outcome, of: ofAll)
    boots.add(run)
    for group in standings[run.scenario].addFindings(of: outcome, in: run) {
      progress.announce(group, replay: header.replay(group), isNew: true)
    }
  }
}

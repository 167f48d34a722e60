import Exploration
import OrreryPlatform
import OrreryWorkers
import Reporting
import Terminal

/// Makes the runs of a campaign in worker processes, and keeps the tallies and the progress display up to date.
struct CampaignLoop {
  /// The reason that the progress display gives for a stop after an edit of the workspace.
  private static let edited: String = "a file was edited"

  /// The results of all runs so far.
  private(set) var standing: CampaignStanding
  /// The runs that are to be repeated in another process, to check that they are deterministic.
  private(set) var sample: DeterminismSample
  let boots: BootTally
  let cost: CampaignCost = CampaignCost()

  private let header: CampaignHeader
  private let files: [ScenarioFile]
  private let servers: ServerFindings
  private var extent: CampaignExtent
  private var progress: CampaignProgress

  /// Creates the loop of a new campaign, or of one that goes on from the standing that it has recorded.
  init(
    _ header: CampaignHeader, of files: [ScenarioFile], within extent: CampaignExtent,
    since began: Date, resuming recorded: CampaignStanding?, verifyingEvery interval: Int,
    servers: ServerFindings, in context: CommandContext
  ) {
    self.header = header
    self.files = files
    self.extent = extent
    self.servers = servers
    standing = recorded ?? CampaignStanding(of: files.map(\.experiment), part: extent.part)
    extent.causes?.resume(from: standing.result)
    if let causes = extent.causes { servers.onRerun = { causes.add($0, of: $1) } }
    sample = DeterminismSample(every: interval)
    boots = BootTally(files)
    progress = CampaignProgress(context, began: began, extent: extent, from: standing.result)
  }

  /// Gives the scenarios their runs in turns.
  ///
  /// Each new finding is repeated once, and then recorded and announced.
  mutating func runInTurns(
    recordingIn results: ResultsFile?, baseline: Baseline?
  ) throws(CommandFailure) {
    let schedule: RoundRobinSchedule = RoundRobinSchedule(
      shares: header.shares ?? CampaignShares(files: files, seeds: extent.seeds).usual,
      seeds: extent.seeds, runLimit: extent.runLimit ?? .max, without: standing.ended,
      runsPerBoot: files.map(\.experiment.runsPerBoot), firstBoots: header.firstBoots
    ).grouping(by: files.map(\.experiment))
    var reruns: FindingReruns = FindingReruns()
    try run(schedule, workers: header.jobs, recordingIn: results, baseline: baseline) {
      (loop, outcome, run) in
      loop.add(outcome, of: run, verifiedBy: &reruns)
    }
    results?.save(standing, isOver: extent.causes == nil && isOver)
  }

  /// Finds the causes that are still missing, if the campaign is one of `orrery test`, which is over only then.
  mutating func findCauses(recordingIn results: ResultsFile?) {
    guard let causes = extent.causes, !servers.edits.hasFound, results?.failure == nil else {
      return
    }
    let (result, file): (CampaignResult, ScenarioFile) = (standing.result, files[0])
    causes.finish(with: result, of: file) { note($0, recordingIn: results) }
    results?.save(standing, isOver: isOver && extent.control == nil)
  }

  /// Finds the causes of the failures that the latest runs have shown to be flaky.
  private mutating func findNewCauses(recordingIn results: ResultsFile?) {
    guard let causes = extent.causes, !servers.edits.hasFound else { return }
    let (present, file): (CampaignStanding, ScenarioFile) = (standing, files[0])
    causes.advance(through: present, of: file) { note($0, recordingIn: results) }
  }

  private mutating func note(
    _ found: [(signature: String, cause: FailureCause)], recordingIn results: ResultsFile?
  ) {
    // After an edit, the reruns have tested other code; after an interrupt, they were refused.
    guard !found.isEmpty, !Interrupt.isRequested, !servers.edits.check() else { return }
    // A search that has found nothing leaves what laps have shown.
    let known: Set<String> = Set(
      standing.result.groups.filter { $0.cause?.kinds.isEmpty == false }.map(\.example.signature))
    for (signature, cause) in found where !cause.kinds.isEmpty || !known.contains(signature) {
      standing.note(cause, of: signature)
    }
    results?.save([], in: standing)
    let signatures: Set<String> = Set(found.map(\.signature))
    for group in standing.result.groups where signatures.contains(group.example.signature) {
      progress.announce(causeOf: group)
    }
  }

  /// Makes the control run of `orrery test`, unless a campaign that this one resumes has made it to its end.
  mutating func makeControlRun(
    since began: Date, recordingIn results: ResultsFile?, baseline: Baseline?
  ) {
    guard let control = extent.control, isOver, results?.failure == nil else { return }
    defer { results?.save(standing, isOver: isOver) }
    let result: CampaignResult = standing.result
    // After an edit, the control run has tested other code.
    guard result.runs > 0, !result.hasNeverStarted, result.control?.hasEnded != true,
      let run = control.run(files[0], after: result, of: Date().timeIntervalSince(began)),
      !servers.edits.check()
    else { return }
    standing.note(run)
    var aimed: [CampaignResult.Group] = []
    extent.laps?.aim(at: run, after: result) { aimed += standing.note($0) }
    let groups: [CampaignResult.Group] = header.review(of: standing.result).result.groups
    let own: [CampaignResult.Group] = aimed + groups.filter(\.example.isOfControlRun)
    results?.save(own.map { .init($0, replay: header.replay($0)) }, in: standing)
    for group in own {
      progress.announce(group, replay: header.replay(group), isNew: baseline?.isNew(group) ?? true)
    }
  }

  /// Whether nothing has cut the campaign off.
  private var isOver: Bool { !Interrupt.isRequested && !servers.edits.hasFound }

  /// Runs every scenario, each a test of the same cluster, from the same boots; returns a result for each test.
  ///
  /// A branch from a boot's snapshot equals the run from the start, so the seed of one test replays without the others.
  mutating func runOnSharedBoots() throws(CommandFailure) -> [CampaignResult] {
    let schedule: SharedBootSchedule = SharedBootSchedule(
      testCount: files.count, seeds: extent.seeds, runLimit: extent.runLimit ?? .max,
      runsPerBoot: files[0].experiment.runsPerBoot, firstBoots: header.firstBoots[0])
    var tests: [CampaignStanding] = files.map { CampaignStanding(of: [$0.experiment], part: .all) }
    let workers: Int = schedule.usefulWorkers(of: header.jobs)
    try run(schedule, workers: workers, recordingIn: nil, baseline: nil) { (loop, outcome, run) in
      // The tests have the same ordinals, so the total numbers the runs in the order in which they end.
      let numbered: CampaignRun = CampaignRun(
        ordinal: UInt64(loop.standing.result.runs), scenario: run.scenario, seed: run.seed)
      _ = loop.standing.add(outcome, of: numbered)
      loop.sample.add(outcome, of: numbered)
      return tests[run.scenario].addFindings(of: outcome, in: run)
    }
    return tests.map(\.result)
  }

  /// Makes the runs of a schedule until a limit is reached.
  ///
  /// `tally` adds an outcome to the loop's results, and returns the new findings that can be announced at once.
  private mutating func run(
    _ schedule: any CampaignSchedule, workers: Int, recordingIn results: ResultsFile?,
    baseline: Baseline?,
    tally: (inout CampaignLoop, Outcome, CampaignRun) -> [CampaignResult.Group]
  ) throws(CommandFailure) {
    cost.begin(of: files, after: standing.result)
    var campaign: Campaign<ProcessWorkers> = try Campaign(
      of: header.scenarios, schedule: schedule, workers: workers, in: boots.makeWorkers())
    var reason: String?
    func announce(_ groups: [CampaignResult.Group]) {
      self.announce(groups, recordingIn: results, baseline: baseline)
    }
    try campaign.run(
      isEnough: {
        progress.show(standing.result)
        reason = servers.edits.hasFound ? Self.edited : extent.reasonToStop(standing.result)
        if results?.failure != nil { reason = "its results cannot be written" }
        // Workers that are about to be stopped must not compete with a rerun.
        guard reason == nil else { return true }
        announce(servers.check(&standing))
        findNewCauses(recordingIn: results)
        makeLaps(isLast: false, recordingIn: results, baseline: baseline)
        results?.saveIfDue(standing)
        return false
      },
      receive: { outcome, run in
        guard !servers.edits.check() else { return }
        boots.add(run)
        announce(tally(&self, outcome, run))
      })
    cost.end()
    announce(servers.check(&standing))
    if reason == nil { makeLaps(isLast: true, recordingIn: results, baseline: baseline) }
    progress.end(
      because: servers.edits.hasFound ? Self.edited : reason ?? "all runs have ended")
    if !servers.edits.hasFound { tellOfUnfinishedRun() }
  }

  private mutating func announce(
    _ groups: [CampaignResult.Group], recordingIn results: ResultsFile?, baseline: Baseline?
  ) {
    guard !groups.isEmpty else { return }
    let replays: [String] = groups.map(header.replay)
    results?.save(
      zip(groups, replays).map { CampaignReport.FindingRecord($0, replay: $1) }, in: standing)
    for (group, replay) in zip(groups, replays) {
      progress.announce(group, replay: replay, isNew: baseline?.isNew(group) ?? true)
      if group.example.isOfLaps { progress.announce(causeOf: group) }
    }
  }

  /// Makes the laps of `orrery test` if they are due.
  private mutating func makeLaps(
    isLast: Bool, recordingIn results: ResultsFile?, baseline: Baseline?
  ) {
    let isOfLoad = { [extent] in extent.causes?.mayBeSensitiveToLoad($0) == true }
    extent.laps?.make(after: standing.result, isLast: isLast, unlessOfLoad: isOfLoad) {
      // After an edit, the laps have tested other code.
      guard !servers.edits.check() else { return }
      announce(standing.note($0), recordingIn: results, baseline: baseline)
    }
  }

  /// Keeps the logs of a run that an interrupt has cut off, and says how to watch it.
  private mutating func tellOfUnfinishedRun() {
    if Interrupt.isRequested, let run = boots.unfinished {
      ServerFiles.keep(logs: boots.unfinishedLogs, ofSeed: run.seed, in: files[run.scenario])
    }
    progress.suggestFollowing(boots.unfinished, among: files, hasResults: standing.result.runs > 0)
  }

  /// Adds an outcome to the standing, and returns its new findings unless they are findings of real servers.
  ///
  /// Repeating a run of real servers is slow, so their findings wait in `servers` until the loop has time for that.
  private mutating func add(
    _ outcome: Outcome, of run: CampaignRun, verifiedBy reruns: inout FindingReruns
  ) -> [CampaignResult.Group] {
    let file: ScenarioFile = files[run.scenario]
    if file.realTimeNotice == nil { sample.add(outcome, of: run) }
    extent.causes?.add(outcome, of: run)
    extent.laps?.add(outcome)
    extent.control?.add(outcome)
    let new: [CampaignResult.Group] = standing.addFindings(
      of: reruns.verifying(outcome, of: file), in: run)
    guard file.runsServers, outcome.finding != nil else { return new }
    servers.add(outcome, of: file, founding: new)
    if let first = new.first(where: { !$0.example.isToldBySubtest }) {
      progress.announce(unchecked: first.example)
    }
    return []
  }
}

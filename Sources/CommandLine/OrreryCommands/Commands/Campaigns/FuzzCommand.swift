import OrreryPlatform
import OrreryServers
import Scenarios
import Determinism
import Exploration
import Reporting
import Terminal

/// `orrery fuzz`: many seeds, distinct findings.
struct FuzzCommand {
  private var context: CommandContext
  private let began = Date()
  private let servers: ServerFindings
  private let boots: BootTally = BootTally()
  private let cost: CampaignCost = CampaignCost()

  private let tests: TestCampaign?

  private var verification: CampaignVerification { CampaignVerification(context: context) }

  init(context: CommandContext, of tests: TestCampaign? = nil) {
    (self.context, self.tests, servers) = (context, tests, ServerFindings(context))
  }

  func run() throws(CommandFailure) -> ExitCode {
    Interrupt.install()
    let earlier = try earlierCampaign()
    let extent = try CampaignExtent(context.arguments, since: began, goingOnWith: earlier)
    var limited = self
    limited.context = context.limited(
      by: WorkLimits(
        deadline: extent.deadline, runTimeout: context.arguments[.runTimeout],
        runMemory: context.arguments[.runMemory]))
    let files: [ScenarioFile] = try limited.openFiles()
    if context.options.runner != nil, SharedCampaigns.suit(files) {
      var shared: SharedCampaigns = try SharedCampaigns(of: files, within: extent, in: context)
      return try shared.run()
    }
    return try limited.run(files, within: extent, goingOnWith: earlier)
  }

  private func run(
    _ files: [ScenarioFile], within extent: CampaignExtent, goingOnWith earlier: RecordedCampaign?
  ) throws(CommandFailure) -> ExitCode {
    var extent = extent
    let jobs = context.arguments[.jobs] ?? ProcessInfo.processInfo.activeProcessorCount
    var header = CampaignHeader(files, extent: extent, jobs: jobs, arguments: context.arguments)
    try header.requireDistinctNames(at: "\(Program.name) fuzz")
    let baseline = try Baseline(context)
    if FindingsPolicy(context) == .new { extent.tolerated = baseline?.signatures ?? [] }
    try plan(&header, by: CampaignShares(files: files, seeds: extent.seeds), goingOnWith: earlier)
    let capsules = CapsuleFile.kept(of: header.scenarios, in: context.product)
    let results = try prepareOutputs(header, of: files, goingOnWith: earlier)
    announce(header, of: files)
    var preflight = CampaignPreflight(context: context)
    let goesOn = try preflight.run(files, seeds: extent.seeds, capsules: capsules)
    var sample = DeterminismSample(every: verification.every)
    var standing =
      earlier?.record?.standing
      ?? CampaignStanding(of: files.map(\.experiment), part: extent.part)
    let coverage = goesOn ? try CampaignCoverage(of: files, in: context) : nil
    if goesOn {
      try runCampaign(
        header, of: files, within: &extent, from: &standing, into: results, since: baseline,
        sampling: &sample)
      results?.save(standing, isOver: !Interrupt.isRequested)
    }
    // Before the stories, which take whatever time is left.
    let mismatch = try verification.differs(sample, files: files)
    var review = review(of: standing.result, header: header, since: baseline, after: preflight)
    review.coverage = coverage?.end()
    review.skipsRaces = files.contains { $0.runsServers && !$0.scenario.preemptsServers }
    let headlines = goesOn ? try write(review, of: files, header: header) : [:]
    if goesOn { baseline?.show(review.result, in: context) }
    if let mismatch { review.checks.append(verification.tell(mismatch, files: files)) }
    if let headlines {
      FindingEnd(context).write(review.result, of: header, headlines: headlines, since: baseline)
    }
    try CampaignOutputs(context).write(review, of: header)
    return .worst([code(of: review, since: baseline)] + codes(of: preflight, and: mismatch))
  }

  private func codes(of preflight: CampaignPreflight, and mismatch: CampaignRun?) -> [ExitCode] {
    let regressions = FindingsPolicy(context) == .none ? [] : preflight.kept.map(\.state.code)
    return [mismatch == nil ? .clean : .nondeterminism] + regressions
  }

  private func review(
    of result: CampaignResult, header: CampaignHeader, since baseline: Baseline?,
    after preflight: CampaignPreflight
  ) -> CampaignReview {
    var review = header.review(of: result)
    review.checks = preflight.kept.map(\.check)
    review.omissions = preflight.omissions
    boots.amend(&review)
    tests?.amend(&review)
    review.processorMilliseconds = cost.milliseconds
    review.isPart = header.part != .all
    review.baseline = baseline?.signatures
    review.failsOnKnown = FindingsPolicy(context) == .any
    // A baseline or --fail-on may accept the finding, but not that nothing was tested.
    if result.hasNeverStarted { review.omissions.append("the cluster never started") }
    if FindingsPolicy(context) == .new { review.omissions += baseline?.gaps(in: result) ?? [] }
    if Interrupt.isRequested {
      review.omissions.append("the campaign was interrupted")
    } else if review.isPart, result.runs == 0, context.product.limits.isOver {
      review.omissions.append("the time of --for was over before a run had ended")
    }
    return review
  }

  /// The campaign that is to be gone on with, if there is one.
  private func earlierCampaign() throws(CommandFailure) -> RecordedCampaign? {
    guard context.arguments.has(.resume), let path = ResultsFile.path(by: context.arguments),
      ScenarioFile.isFile(path), try !ResultsFile.lines(at: path).isEmpty
    else { return nil }
    return try RecordedCampaign(path)
  }

  /// Refuses every output that may not be written before any is; returns the file of results.
  private func prepareOutputs(
    _ header: CampaignHeader, of files: [ScenarioFile], goingOnWith earlier: RecordedCampaign?
  ) throws(CommandFailure) -> ResultsFile? {
    try CampaignOutputs(context).prepare(also: [.lcov])
    guard let path = ResultsFile.path(by: context.arguments) else { return nil }
    try FileClaims.claim(path, as: ResultsFile.role)
    try earlier?.require(header, of: files)
    if context.arguments[.out] != nil { try OutputFile.prepare(path, as: ResultsFile.role) }
    return try ResultsFile(path, of: header, goesOn: earlier != nil)
  }

  /// Sets the shares of `--balance`; a campaign that goes on keeps its shares and its boots.
  private func plan(
    _ header: inout CampaignHeader, by shares: CampaignShares,
    goingOnWith earlier: RecordedCampaign?
  ) throws(CommandFailure) {
    if let old = earlier?.header { return (header.shares, header.boots) = (old.shares, old.boots) }
    guard context.arguments.has(.balance) else { return }
    header.shares = try shares.balanced(for: header, in: context)
  }

  private func campaign(
    _ header: CampaignHeader, of files: [ScenarioFile], within extent: CampaignExtent,
    without ended: EndedRuns
  ) throws(CommandFailure) -> Campaign<ProcessWorkers> {
    var campaign: Campaign<ProcessWorkers> = try Campaign(
      of: header.scenarios,
      shares: header.shares ?? CampaignShares(files: files, seeds: extent.seeds).usual,
      seeds: extent.seeds, runLimit: extent.runLimit ?? .max, without: ended,
      workers: header.jobs, in: boots.makeWorkers(for: files))
    campaign.shareBoots(of: files.map(\.experiment), beginningWith: header.firstBoots)
    return campaign
  }

  private func runCampaign(
    _ header: CampaignHeader, of files: [ScenarioFile], within extent: inout CampaignExtent,
    from standing: inout CampaignStanding, into results: ResultsFile?, since baseline: Baseline?,
    sampling sample: inout DeterminismSample
  ) throws(CommandFailure) {
    var progress = CampaignProgress(context, began: began, extent: extent, from: standing.result)
    cost.begin(of: files, after: standing.result)
    var campaign = try campaign(header, of: files, within: extent, without: standing.ended)
    var (reason, reruns): (String?, FindingReruns) = (nil, FindingReruns())
    func announce(_ group: CampaignResult.Group) {
      let replay = header.replay(group)
      results?.save(CampaignReport.FindingRecord(group, replay: replay), in: standing)
      progress.announce(group, replay: replay, isNew: baseline?.isNew(group) ?? true)
    }
    try campaign.run(
      isEnough: {
        progress.show(standing.result)
        reason = extent.reasonToStop(standing.result) ?? tests?.reasonToStop(standing.result)
        // Workers that are about to be stopped must not compete with a rerun.
        guard reason == nil else { return true }
        servers.check(&standing).forEach(announce)
        results?.saveIfDue(standing)
        return false
      },
      receive: { outcome, run in
        let file: ScenarioFile = files[run.scenario]
        boots.add(run)
        if file.realTimeNotice == nil { sample.add(outcome, of: run) }
        let news = standing.addFindings(of: reruns.verifying(outcome, of: file), in: run)
        guard file.runsServers, outcome.finding != nil else { return news.forEach(announce) }
        servers.add(outcome, of: file, founding: news)
        if let first = news.first { progress.announce(unchecked: first.example) }
      })
    cost.end()
    servers.check(&standing).forEach(announce)
    progress.end(because: reason ?? "all of its runs are made")
    progress.suggestFollowing(boots.unfinished, among: files, hasResults: standing.result.runs > 0)
  }

  /// Writes what came of the campaign; people read the summary first, machines last.
  ///
  /// Returns the headlines of the stories, by signature; nil if the answer is short enough to need no ending.
  private func write(
    _ review: CampaignReview, of files: [ScenarioFile], header: CampaignHeader
  ) throws(CommandFailure) -> [String: String]? {
    let tenths = Int(Date().timeIntervalSince(began) * 10)
    let effort = "\(tenths / 10).\(tenths % 10) s, \(TextLayout.counted(header.jobs, noun: "job"))"
    if let tests, !context.options.wantsJSON, !context.options.wantsPlain {
      tests.write(review, effort: effort, in: context)
      return nil
    }
    let text = CampaignText(review, in: context, effort: effort, replay: header.replay)
    let stories = CampaignStories(review.result, in: context, files: files, servers: servers)
    if !context.options.wantsJSON { text.write() }
    let headlines = try stories.tell()
    if context.options.wantsJSON { text.write() }
    // Several failed tests share one run, and so its files.
    var told: Set<UInt64> = []
    for group in review.result.groups.prefix(5) where told.insert(group.ordinal).inserted {
      guard let file = files.first(where: { $0.scenario.name == group.scenario }),
        file.runsServers, !Interrupt.isRequested,
        (try? servers.rerun(of: group.example.seed, in: file)) != nil
      else { continue }
      ServerFiles(context: context, file: file).tellWhere(seed: group.example.seed, hasFailed: true)
    }
    return headlines
  }

  private func openFiles() throws(CommandFailure) -> [ScenarioFile] {
    let stopsEarly = context.arguments.has(.earlyStop)
    let isAll = context.arguments.has(.all)
    let words = isAll ? context.product.allowedScenarioNames() : context.arguments.words
    if isAll, words.isEmpty {
      throw CommandFailure(badInput: "\(Program.name) fuzz: \(context.product.whereabouts)\n")
    }
    guard !words.isEmpty, !isAll || context.arguments.words.isEmpty else {
      throw CommandFailure(
        "\(Program.name) fuzz: name some scenarios, or ask for --all\n", code: .usage)
    }
    var files: [ScenarioFile] = []
    for word in words {
      files.append(
        try context.product.scenario(
          stopsEarly ? ScenarioFile.stoppingEarly(word) : word))
    }
    // What is expected to break says nothing about the systems as they are.
    if isAll { files.removeAll { $0.scenario.expectation != .clean } }
    guard !files.isEmpty else {
      throw CommandFailure(
        badInput: "\(Program.name) fuzz: every scenario below \(context.product.folder)/ expects a "
          + "finding, so --all has none to run\n  name the scenarios instead\n")
    }
    return files
  }

  private func code(of review: CampaignReview, since baseline: Baseline?) -> ExitCode {
    if let interrupted = Interrupt.exitCode { return interrupted }
    if let code = review.result.groups.compactMap(\.example.replayObstacle?.code).first {
      return code
    }
    if FindingsPolicy(context).isBroken(by: review.result, since: baseline) { return .violation }
    return review.isInconclusive || !review.omissions.isEmpty ? .inconclusive : .clean
  }

  private func announce(_ header: CampaignHeader, of files: [ScenarioFile]) {
    if let notice = files.compactMap(\.realTimeNotice).first {
      StandardError.write(notice[0] + "\n")
    }
    if context.options.wantsJSON { context.print(StableJSON.line(header)) }
    guard !context.options.isQuiet, tests == nil else { return }
    let names: String =
      header.scenarios.count > 8
      ? "\(header.scenarios.count) scenarios" : header.scenarios.joined(separator: " ")
    StandardError.write(
      "\(Program.name) fuzz \(names): \(header.seeds), "
        + "\(TextLayout.counted(header.jobs, noun: "job"))\n")
  }
}

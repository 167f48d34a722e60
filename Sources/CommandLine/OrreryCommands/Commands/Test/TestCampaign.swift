import Exploration
import OrreryPlatform
import OrreryServers
import OrrerySuites
import ProtocolKit
import Reporting
import Scenarios
import Supervisor
import Terminal

/// The campaign of `orrery test`, which has consecutive seeds, ends soon by default, and reports test by test.
struct TestCampaign {
  /// The number of runs without `--runs` or `--for`, in which a test that fails once in 20 runs almost always shows.
  private static let defaultRuns: Int = 100
  /// That number for a suite without laps, whose tests get one draw a run.
  private static let defaultRunsWithoutLaps: Int = 1_000
  /// The number of seeds with only `--for`, which is more than any campaign can make.
  private static let unlimitedRuns: Int = 1_000_000_000
  /// Without `--runs` or `--for` the runs end after this time, which leaves the rest of a minute to the control run.
  private static let defaultSeconds: TimeInterval = 40
  /// The searches for causes end by this time.
  private static let secondsOfCauses: TimeInterval = 52
  /// By this time such a campaign should have ended; until then it may complete its first round of variations.
  private static let secondsInAll: TimeInterval = 55
  /// Under faults it goes on for so long while requests are untested, and its searches for causes end that much later.
  private static let secondsOfRounds: TimeInterval = 120
  /// It has at least this many runs, however slow they are: a calm one, and three that try most variations.
  private static let leastRunsWithoutFaults: Int = 4
  /// The most time in which such a campaign repeats its control run.
  private static let secondsOfRepetitions: TimeInterval = 10
  /// With `--for`, the repetitions follow the runs, for this part of its time.
  private static let shareOfRepetitions: Double = 0.1
  /// Without `--seed` the first seed is drawn from this range, so that replay commands are short.
  private static let firstSeeds: ClosedRange<UInt64> = 1...0xffff_ffff

  private var context: CommandContext
  private let began: Date = Date()
  /// The date on which the runs' clocks start, as `--date` takes it.
  private let date: String
  /// The commit of `--changed`; nil without that option.
  private let base: String?
  /// Nil with `--control off`.
  private let control: TestControl?
  /// Nil without `--faults`.
  private let gate: FaultGate?
  /// How many runs enumerate faults.
  private let rounds: Int

  init(
    _ context: CommandContext, date: String, base: String?, control: TestControl?, gate: FaultGate?
  ) {
    (self.gate, rounds) = (
      gate,
      context.arguments[.faults] == TestScenario.aimedPreset ? gate?.calm.rounds.count ?? 0 : 0
    )
    (self.context, self.date, self.base, self.control) = (context, date, base, control)
    // The summary gives a replay command for each failure, and that command tells the story.
    self.context.presentation.tellsStories = false
  }

  /// Each run has only a few faults, so random ones need more runs.
  private var leastRuns: Int {
    gate == nil || rounds > 0 ? Self.leastRunsWithoutFaults : Int(VariationRound.length)
  }

  /// Runs the campaign of the scenario that `orrery test` has written, and reports its result.
  func run(scenarioAt path: String) throws(CommandFailure) -> ExitCode {
    var campaign: FinishedCampaign = try CampaignRunner.run(options(for: path), in: context)
    // The tests start after the boot, so few boots leave nothing about them untested.
    campaign.review.bootShortages = []
    campaign.review.caveats += untestedRequests(in: campaign.review.result)
    if context.options.wantsJSON || context.options.wantsPlain {
      try CampaignReporter(campaign).write()
    } else {
      try CampaignReporter(campaign).write {
        TestSummary(campaign.review, in: context).write(effort: campaign.effort)
      }
      suggestLongerSearch(after: campaign)
    }
    return campaign.exitCode
  }

  private var hasDefaultLimit: Bool {
    ["runs", "for", "part", "resume"].allSatisfy { !context.arguments.givenOptions.contains($0) }
  }

  /// A limit that the user has chosen accepts a part of the requests; the default one gives no pass for that.
  private func untestedRequests(in result: CampaignResult) -> [Caveat] {
    guard case let count = result.untestedRequests, count > 0, hasDefaultLimit else { return [] }
    let text: String =
      "the default time has ended with \(TextLayout.counted(count, noun: "request")) untested; "
      + "set a limit of your own, such as --for 10m"
    return [Caveat(.missedGoal, about: "requests", text)]
  }

  /// Says that a pass rests on few runs, if the default limit on time has ended the campaign.
  private func suggestLongerSearch(after campaign: FinishedCampaign) {
    let runs: Int = campaign.review.result.runs
    guard campaign.exitCode == .clean, runs < Self.defaultRuns, hasDefaultLimit else { return }
    context.hint(
      "\n\(TextLayout.counted(runs, noun: "run")) can miss a rare failure. To search for longer, add --for 10m."
    )
  }

  /// Returns the campaign options on the command line, with the seed and `--runs` turned into a range of seeds.
  private func options(for path: String) throws(CommandFailure) -> CampaignOptions {
    var options: CampaignOptions = try CampaignOptions(of: .named([path]), readingFrom: context)
    let isTimed: Bool = options.limits.seconds != nil
    let isDefault: Bool = !isTimed && options.limits.runs == nil
    let file: ScenarioFile = try context.product.scenario(path)
    let seconds: TimeInterval? = isDefault ? Self.defaultSeconds : options.limits.seconds
    options.laps = TestLaps(
      of: file, jobs: options.jobs,
      within: seconds.map { .share(of: began + $0, isEndless: !isDefault) } ?? .afterRuns,
      in: context)
    let usual: Int = options.laps == nil ? Self.defaultRunsWithoutLaps : Self.defaultRuns
    let count: Int = options.limits.runs ?? (isTimed ? Self.unlimitedRuns : usual)
    // Without a seed of its own, a resumed campaign keeps the range and the limits that it has recorded.
    let hasRecord: Bool = try CampaignRunner.campaignToResume(options) != nil
    if options.seeds != nil || !hasRecord {
      if isDefault { options.reasonToStop = defaultReasonToStop }
      gate?.announce(jobs: options.jobs)
      let forecast: TestForecast = TestForecast(
        of: options, runs: count, stoppingAfter: isDefault ? (Self.defaultSeconds, leastRuns) : nil)
      if rounds == 0 { options.forecast = forecast.sentence }
      let first: UInt64 = firstSeed(given: options.seeds)
      options.seeds = .range(first...(first + min(UInt64(count - 1), .max - first)))
    }
    options.limits.runs = nil
    options.printsHeading = false
    options.testReplay = replayCommand
    options.causes = TestCauses(
      of: file, jobs: options.jobs,
      endingAt: isDefault
        ? began + Self.secondsOfCauses + (rounds > 0 ? Self.secondsOfRounds : 0) : nil,
      in: context)
    options.control = control
    if seconds != nil,
      MachineDraws(of: file.scenario)?.variations.choice.varied.contains(.laps) == true
    {
      options.control?.repetitions =
        options.limits.seconds.map { (.distantFuture, $0 * Self.shareOfRepetitions) }
        ?? (began + Self.secondsInAll, Self.secondsOfRepetitions)
    }
    return options
  }

  private func firstSeed(given seeds: CampaignSeeds?) -> UInt64 {
    guard case .drawn(let base)? = seeds else {
      return VariationRound.calmSeed(near: UInt64.random(in: Self.firstSeeds))
    }
    return context.arguments[.seedFrom] == nil
      ? base : VariationRound.calmSeed(near: base % Self.firstSeeds.upperBound)
  }

  /// Returns why a campaign without `--runs` or `--for` has to stop, or nil if it may go on.
  private func defaultReasonToStop(_ result: CampaignResult) -> String? {
    guard result.runs >= leastRuns else { return nil }
    if result.runs >= VariationRound.length, result.unknown.count == result.runs {
      return "no run could be judged"
    }
    let spent: TimeInterval = Date().timeIntervalSince(began)
    // A fault can miss its request, which then needs another turn.
    let isLacking: Bool = result.groups.isEmpty && result.untestedRequests > 0
    if result.runs < rounds + Self.leastRunsWithoutFaults || isLacking, rounds > 0 {
      return spent < Self.secondsOfRounds
        ? nil : "the default time is over; --runs or --for tests the other requests"
    }
    // One more run and the control run each take about as long as the average one, or less.
    let isOver: Bool =
      result.runs >= VariationRound.length
      ? spent >= Self.defaultSeconds : spent + 2 * spent / Double(result.runs) >= Self.secondsInAll
    return isOver ? "the default time is over; --runs or --for finds rarer failures" : nil
  }

  var replayCommand: TestReplayCommand {
    let options: [String] = [OptionName<String>.with, .host, .setup, .faults].flatMap { option in
      context.arguments[option].map { ["--\(option.text)", $0] } ?? []
    }
    let change: [String] = base.map { ["--changed", $0] } ?? []
    return TestReplayCommand(
      options: options + change + GivenLimits.options + TestVariations.givenOptions(in: context) + [
        "--date", date,
      ]
        + (context.arguments.isGiven(.strict) ? ["--strict"] : []),
      command: context.arguments.words)
  }
}

import Determinism
import Exploration
import OrreryPlatform

/// Everything that a caller can choose about a campaign; `CampaignRunner` makes the campaign.
///
/// The defaults are those of `orrery fuzz` without options.
struct CampaignOptions {
  /// The ways to say which scenarios a campaign runs.
  enum Scenarios {
    /// The scenarios with these names or paths.
    case named([String])
    /// Every scenario in the scenario folder that expects no finding.
    case allExpectedClean
  }

  var scenarios: Scenarios
  /// The seeds of the runs; nil for those of the resumed campaign, or else for random ones.
  var seeds: CampaignSeeds?
  /// The shard of the campaign that is run here; nil for that of the resumed campaign, or else for all runs.
  var part: CampaignPart?
  /// The limits on the number of runs and on time.
  ///
  /// Without any, those of the resumed campaign or a default apply.
  var limits: CampaignLimits = CampaignLimits()
  /// The number of distinct failures after which the campaign stops; nil for no limit.
  var mostFailures: Int?
  /// A caller's own rule for stopping: it gets the result so far, and returns the reason to stop or nil to go on.
  var reasonToStop: (CampaignResult) -> String? = { _ in nil }

  /// The number of worker processes.
  var jobs: Int = ProcessInfo.processInfo.activeProcessorCount
  /// The limit on the time of one run; nil for the default.
  var runTimeout: Nanoseconds?
  /// The limit on the memory of one run, in bytes; nil for the default.
  var runMemory: Int?
  /// Whether a run ends soon after its history has become invalid.
  var stopsRunsEarly: Bool = false
  /// Whether a pilot campaign first finds the scenarios that reach rare marks, which then get more runs.
  var balancesScenarios: Bool = false
  /// Whether several tests of one cluster each get a verdict of their own, as a test runner needs.
  var judgesTestsSeparately: Bool = false

  /// Whether known bugs are planted first, to show that the campaign is able to find bugs.
  var plantsCanaries: Bool = false
  /// One in this many runs is repeated in another process to check determinism; zero for none, nil for the default.
  var verificationInterval: Int?
  /// Whether the campaign measures which functions of real servers its runs reach.
  var measuresCoverage: Bool = false
  /// The time that shrinking may take for each finding; nil to shrink none.
  var timeToShrink: Nanoseconds?

  /// Where the campaign records its findings and its progress; nil to record nothing.
  var results: ResultsFile.Location?
  /// Whether the campaign continues the last one that is recorded in `results`, if there is one.
  var resumes: Bool = false
  /// The path of an earlier campaign's results, whose findings count as known.
  var baselinePath: String?
  /// Which findings make the campaign fail.
  var policy: FindingsPolicy = .any
  /// The files to which reports for CI services and browsers are written.
  var reports: ReportPaths = ReportPaths()
  /// Whether stderr gets a first line with the scenarios, the seeds and the number of workers.
  var printsHeading: Bool = true
  /// Gets the seconds until the first run had ended, and returns a line for stderr about the time to expect, or nil.
  var forecast: (TimeInterval) -> String? = { _ in nil }
  /// For a campaign of `orrery test`, what follows its runs and then finds the causes of their failures.
  var causes: TestCauses?
  /// For a campaign of `orrery test`, what repeats its tests in one process.
  var laps: TestLaps?
  /// For a campaign of `orrery test`, the run without the simulation that ends it.
  var control: TestControl?
  /// For a campaign of `orrery test`, the command that all reports give for repeating a run.
  var testReplay: TestReplayCommand?

  init(of scenarios: Scenarios) { self.scenarios = scenarios }

  /// The path of the file that `results` means for the shard that is run here.
  var resultsPath: String? { results?.path(of: part ?? .all) }
}

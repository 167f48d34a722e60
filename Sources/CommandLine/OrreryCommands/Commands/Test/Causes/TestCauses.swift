import Exploration
import OrreryPlatform
import OrreryServers
import OrrerySuites
import OrreryWorkers
import ProtocolKit
import Reporting
import Terminal

/// Gives the search for causes, which `OrrerySuites` has, its workers and its limit on real time.
final class TestCauses {
  /// The number of reruns that the cause of one failure usually takes.
  private static let usualReruns: Double = 16
  /// The largest part of the time of `--for` that is set aside for causes.
  private static let largestShare: Double = 0.5
  /// Without `--for`, causes get as much time as the runs took, and at least so many seconds.
  ///
  /// The budget in runs should end a search first, since only that gives the same cause on every machine.
  private static let leastSeconds: TimeInterval = 600

  private let draws: MachineDraws
  private var failures: SuiteFailures
  private let jobs: Int
  private let context: CommandContext
  private let began: Date = Date()

  /// Returns nil for a scenario without variations.
  init?(of file: ScenarioFile, jobs: Int, in context: CommandContext) {
    guard let draws = MachineDraws(of: file.scenario) else { return nil }
    (self.draws, self.jobs, self.context) = (draws, jobs, context)
    failures = SuiteFailures(drawnBy: draws)
  }

  func resume(from result: CampaignResult) { failures.resume(from: result) }

  func add(_ outcome: Outcome) {
    failures.add(
      outcome.seed, showing: outcome.findings.map(\.signature),
      isDecided: outcome.verdict != .unknown)
  }

  func mayBeSensitiveToLoad(_ group: CampaignResult.Group) -> Bool {
    failures.mayBeSensitiveToLoad(group)
  }

  /// How many of the seconds of `--for` the causes of the failures so far will take.
  func reserve(for result: CampaignResult, of seconds: TimeInterval) -> TimeInterval {
    let reruns: Double = result.groups.reduce(0) { sum, group in
      guard group.count < result.runs || group.example.subject?.test?.verdict != nil else {
        return sum
      }
      return sum + (mayBeSensitiveToLoad(group) ? 1 : Self.usualReruns)
    }
    let perRun: TimeInterval =
      Date().timeIntervalSince(began) * Double(jobs) / Double(max(1, result.runs))
    return min(reruns * perRun, seconds * Self.largestShare)
  }

  /// Finds the causes of the failures in a result.
  func find(in result: CampaignResult, of file: ScenarioFile) -> [(
    signature: String, cause: FailureCause
  )] {
    let table: TestTable = TestTable(of: result.judged[0], in: CampaignReview(result))
    let constant: [String] = table.tests.filter {
      $0.standing == .alwaysFails || $0.standing == .failsWhenRun
    }.flatMap(\.findings).map(\.example.signature)
    let open: [SuiteFailure] = failures.unexplained(
      in: result, constant: Set(constant), runs: table.runs)
    guard !open.isEmpty, !Interrupt.isRequested else { return [] }
    if !context.options.isQuiet {
      StandardError.write(
        "finding the causes of \(TextLayout.counted(open.count, noun: "failure"))\n")
    }
    let workers: RerunWorkers = RerunWorkers(
      of: file, jobs: jobs, labelled: "finding causes", in: context)
    defer { workers.finish() }
    let lab: CauseLab = CauseLab(
      reruns: Reruns(on: workers), draws: draws, runs: result.runs,
      command: TypedSuiteCommand(context.arguments))
    // The verdict depends on this, so no limit on time applies yet.
    guard let judged = failures.judge(open, in: lab) else { return [] }
    workers.deadline =
      file.limits.deadline ?? Date() + max(Self.leastSeconds, Date().timeIntervalSince(began))
    return failures.causes(of: judged, in: lab)
  }
}

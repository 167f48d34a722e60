import Exploration
import OrreryWorkers
import Reporting
import Supervisor
import Terminal

/// `--coverage`: the functions that a campaign reaches, against a few runs of its scenarios without faults.
struct CampaignCoverage {
  private static let (calm, campaign): (String, String) = ("calm", "campaign")
  private static let calmBoots: ClosedRange<UInt64> = 1...2

  private let collector: FunctionCoverage
  private var calmRuns: Int = 0

  /// Makes the runs without faults, and returns nil if the options do not ask for coverage.
  init?(of files: [ScenarioFile], options: CampaignOptions, in context: CommandContext)
    throws(CommandFailure)
  {
    guard options.measuresCoverage else { return nil }
    guard files.contains(where: \.runsServers) else {
      throw CommandFailure(
        "\(context.verb): --coverage and --lcov need a scenario of real servers\n",
        code: .usage)
    }
    guard !options.resumes else {
      throw CommandFailure(
        "\(context.verb): coverage is not stored, so it cannot go with --resume\n",
        code: .usage)
    }
    do throws(ProgramFailure) {
      collector = try FunctionCoverage()
    } catch {
      throw CommandFailure(badInput: "\(context.verb): coverage \(error)\n")
    }
    if !context.options.isQuiet {
      StandardError.write("for coverage, first some runs without faults\n")
    }
    collector.begin(group: Self.calm)
    for file in files where file.runsServers {
      let calm: String = file.reference + (file.reference.contains("?") ? "&" : "?") + "faults={}"
      var worker = try SoleWorker(in: ProcessWorkers([context.product.scenario(calm)]))
      for boot in Self.calmBoots where !Interrupt.isRequested {
        let seed: UInt64 = boot * file.experiment.runsPerBoot
        // If the time is over, the campaign says so.
        guard (try? worker.outcome(of: 0, seed: seed))?.answer != nil else { break }
        calmRuns += 1
      }
    }
    collector.begin(group: Self.campaign)
  }

  func end() -> CoverageReport {
    let functions: [CoverageReport.Function] = collector.end().map {
      CoverageReport.Function(
        $0.name, in: $0.package, at: ($0.source, $0.line),
        isReached: $0.groups.contains(Self.campaign),
        isReachedWithoutFaults: $0.groups.contains(Self.calm))
    }
    return CoverageReport(functions, runsWithoutFaults: calmRuns)
  }
}

import Exploration
import OrreryPlatform
import Reporting
import Scenarios
import Terminal

/// `--verify-every`: repeats a sample of a campaign's runs in another process.
struct CampaignVerification {
  let context: CommandContext

  /// How many runs there are for one that is run again elsewhere; zero for none.
  var every: Int {
    if let every = context.arguments[.verifyEvery] { return every }
    // Where nobody looks on, a campaign should notice by itself that its seeds mean nothing.
    return ProcessInfo.processInfo.environment["CI"] == nil ? 0 : 100
  }

  /// Runs the sample again in another process; the first run that differs.
  func differs(
    _ sample: DeterminismSample, files: [ScenarioFile]
  ) throws(CommandFailure) -> CampaignRun? {
    guard !sample.runs.isEmpty, !Interrupt.isRequested else { return nil }
    do throws(CommandFailure) {
      var worker = try SoleWorker(in: ProcessWorkers(files))
      return try sample.firstMismatch(with: &worker, isEnough: { Interrupt.isRequested })
    } catch {
      guard error.isCutOff else { throw error }
      let cutOff: CommandFailure = WorkLimits.cutOff("repeating the sample of --verify-every")
      StandardError.write((context.product.limits.isOver ? cutOff : error).text)
      return nil
    }
  }

  func tell(_ run: CampaignRun, files: [ScenarioFile]) -> SideCheck {
    let file = files[run.scenario]
    let replay: String =
      context.runnerReplay(of: run.seed) ?? CommandText.replay(file.reference, seed: run.seed)
    if context.options.wantsJSON {
      context.print(
        StableJSON.line(
          MismatchRecord(scenario: file.scenario.name, seed: RunReport.seedText(run.seed))))
    }
    StandardError.write(
      "NONDETERMINISM  \(file.scenario.name) differed when it was run again in another process\n"
        + "  look:  \(replay)\n")
    if file.experiment.runsPerBoot > 1 {
      StandardError.write("  its snapshot may be the cause; ORRERY_SNAPSHOTS=off rules that out\n")
    }
    return SideCheck(
      "determinism", of: file.path, failure: "a run differed in another process", replay: replay)
  }
}

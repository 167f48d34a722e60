import OrreryServerStories
import Determinism
import Exploration
import OrreryWorkers
import Reporting
import Scenarios
import Simulation
import Terminal

/// The stories on the page of a campaign: for each finding, its first run is made again and recorded.
struct PageExamples {
  private static let most: Int = 20
  /// With more findings than this, the faults that each needs are not tested.
  private static let mostTested: Int = 3

  let header: CampaignHeader
  let context: CommandContext

  /// A finding whose story cannot be told keeps its place on the page, without one.
  func all(of result: CampaignResult) -> [CampaignPage.Example] {
    guard context.presentation.tellsStories else { return [] }
    // A run that ended its process would end this one too.
    let groups = result.groups.filter {
      $0.example.property != "no-trap" && !$0.example.isExhaustion && $0.example.isFurther != true
        && $0.example.knownSeed != nil
    }
    return groups.prefix(Self.most).compactMap { group in
      guard !Interrupt.isRequested else { return nil }
      return try? example(of: group, isTested: groups.count <= Self.mostTested)
    }
  }

  private func example(
    of group: CampaignResult.Group, isTested: Bool
  ) throws(CommandFailure) -> CampaignPage.Example? {
    let (run, finding) = (header.example(of: group), group.example)
    let file = try context.product.scenario(run.scenario)
    // Results may be merged where the scenario or the program is another one. So a worker tries the run first.
    guard header.digests.contains(file.digest.description) else { return nil }
    let report = CommandText.line(["report", CommandText.operand(run.description)])
    guard !file.runsServers else {
      try file.requireReplay()
      let rerun: ServerRerun = try ServerRerun(
        of: run.seed, in: file, for: context, label: "for the page")
      guard rerun.record.outcome.finding?.signature == finding.signature else { return nil }
      return rerun.story(within: .none, in: file).map {
        CampaignPage.Example(
          $0, of: rerun.record, downtimes: NodeDowntime.all(in: rerun.capture),
          signature: finding.signature, report: report
        )
      }
    }
    var worker = try SoleWorker(in: ProcessWorkers([file]))
    guard try worker.outcome(of: 0, seed: run.seed).answer?.finding?.signature == finding.signature,
      let story = try StoryTelling(context).story(of: run.seed, in: file, isTested: isTested)
    else { return nil }
    return try file.limits.watch("the page of \(run)") {
      let record = file.runForStory(seed: finding.seed)
      return .success(
        CampaignPage.Example(story, of: record, signature: finding.signature, report: report))
    }
  }
}

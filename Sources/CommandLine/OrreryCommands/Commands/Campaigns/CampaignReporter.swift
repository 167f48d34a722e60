import Exploration
import Reporting
import Scenarios
import Terminal

/// Prints what a finished campaign has found, and writes the report files that its options ask for.
struct CampaignReporter {
  /// The folders with the logs of real servers are named for this many findings, as many as the ending lists.
  private static let mostLogFolders: Int = 5

  private let campaign: FinishedCampaign
  private var context: CommandContext { campaign.context }

  init(_ campaign: FinishedCampaign) { self.campaign = campaign }

  /// Writes the report files, and prints the usual summary with the stories of the findings.
  func write() throws(CommandFailure) {
    guard campaign.testReviews.isEmpty else { return writeSummaryOfEachTest() }
    try writeFiles { () throws(CommandFailure) in
      let headlines: [String: String] = campaign.hasMadeRuns ? try writeSummaryAndStories() : [:]
      writeChecks()
      FindingEnd(context).write(
        campaign.review.result, of: campaign.header, headlines: headlines,
        known: campaign.review.baseline ?? [])
    }
  }

  /// Writes the report files, and prints the caller's own summary in place of the usual one and of the stories.
  func write(summary writeSummary: () -> Void) throws(CommandFailure) {
    try writeFiles {
      if campaign.hasMadeRuns { writeSummary() }
      writeChecks()
    }
  }

  /// Prints a summary for each test, in their order.
  ///
  /// After a sign of nondeterminism no verdict is trusted or printed.
  private func writeSummaryOfEachTest() {
    guard campaign.mismatch == nil else { return writeChecks() }
    for review in campaign.testReviews {
      CampaignText(review, in: context, effort: "shared boots", replay: campaign.header.replay)
        .write()
    }
  }

  /// Prints the summary and the stories, and returns the headline of each story by its finding's signature.
  ///
  /// People get the summary first. In JSON it is the last record, so that it marks the end of the campaign.
  private func writeSummaryAndStories() throws(CommandFailure) -> [String: String] {
    let text: CampaignText = CampaignText(
      campaign.review, in: context, effort: campaign.effort, replay: campaign.header.replay)
    var stories: CampaignStories = CampaignStories(
      campaign.review.result, in: context, files: campaign.files, servers: campaign.servers)
    stories.timeToShrink = campaign.options.timeToShrink
    if !context.options.wantsJSON { text.write() }
    let headlines: [String: String] = try stories.tell()
    if context.options.wantsJSON { text.write() }
    writeLogFolders()
    return headlines
  }

  /// Says where the logs and files of the failing runs of real servers are kept.
  private func writeLogFolders() {
    // Several failed tests share one run, and so its files.
    var ordinals: Set<UInt64> = []
    for group in campaign.review.result.groups.prefix(Self.mostLogFolders)
    where group.example.knownSeed != nil && ordinals.insert(group.ordinal).inserted {
      guard let file = campaign.files.first(where: { $0.scenario.name == group.scenario }),
        file.runsServers, !Interrupt.isRequested,
        (try? campaign.servers.rerun(of: group.example.seed, in: file)) != nil
      else { continue }
      ServerFiles(context: context, file: file).tellWhere(seed: group.example.seed, hasFailed: true)
    }
  }

  /// Prints the comparison with the baseline and a failed check of determinism.
  private func writeChecks() {
    if campaign.hasMadeRuns { campaign.baseline?.show(campaign.review, in: context) }
    if let run = campaign.mismatch {
      CampaignVerification(context: context).tell(run, files: campaign.files)
    }
  }

  private func writeFiles(printing: () throws(CommandFailure) -> Void) throws(CommandFailure) {
    try CampaignOutputs(to: campaign.options.reports, in: context)
      .write(campaign.review, of: campaign.header, printing: printing)
    if let failure = campaign.resultsFailure { throw failure }
  }
}

import Terminal

/// `orrery fuzz`: runs a campaign over the scenarios on the command line, and reports its distinct findings.
struct FuzzCommand {
  let context: CommandContext

  func run() throws(CommandFailure) -> ExitCode {
    let names: [String] = context.arguments.words
    let wantsAll: Bool = context.arguments.has(.all)
    let options: CampaignOptions = try CampaignOptions(
      of: wantsAll ? .allExpectedClean : .named(names), readingFrom: context)
    guard names.isEmpty == wantsAll else {
      throw CommandFailure(
        "\(context.verb): name some scenarios, or ask for --all\n", code: .usage)
    }
    let campaign: FinishedCampaign = try CampaignRunner.run(options, in: context)
    try CampaignReporter(campaign).write()
    return campaign.exitCode
  }
}

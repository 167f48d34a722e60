import Exploration
import Reporting
import Terminal

/// What a campaign does before its own runs: the canary, and the capsules that are kept of its scenarios.
struct CampaignPreflight {
  let context: CommandContext
  /// What became of the capsules that were replayed.
  private(set) var kept: [CapsuleReplay.Result] = []
  /// What failed, or was not done in time.
  private(set) var omissions: [String] = []

  init(context: CommandContext) {
    self.context = context
  }

  /// Does both; false if the canary shows that the campaign would prove little.
  mutating func run(
    _ files: [ScenarioFile], seeds: CampaignSeeds, capsules: [String]
  ) throws(CommandFailure) -> Bool {
    if context.arguments.has(.canary) {
      omissions = try missedByCanary(files, seeds: seeds)
      guard omissions.isEmpty else { return false }
    }
    kept = try CapsuleReplay(context: context).runKept(capsules)
    omissions = capsules.filter { path in !kept.contains { $0.path == path } }
      .map { "the capsule \($0) was not replayed to its end" }
    return true
  }

  /// Plants bugs in the campaign's own scenarios; tells what came of it, and returns what it missed.
  private func missedByCanary(
    _ files: [ScenarioFile], seeds: CampaignSeeds
  ) throws(CommandFailure) -> [String] {
    let limits = context.product.limits
    var missed: [String] = []
    var failure: CommandFailure?
    do throws(CommandFailure) {
      try Canary(files.map(\.underTest), seeds: seeds).run(
        isEnough: { limits.isOver },
        makeWorker: { () throws(CommandFailure) in try SoleWorker(in: ProcessWorkers(files)) },
        receive: { result in
          // A search that was cut short has not missed its bug.
          guard result.property != nil || !limits.isOver else { return }
          tell(result)
          guard result.property == nil else { return }
          missed.append("the canary \(result.defect) was not found in \(result.scenario)")
        })
    } catch {
      guard error.isCutOff else { throw error }
      failure = error
    }
    if limits.isOver { failure = WorkLimits.cutOff("the canary") }
    guard let failure else { return missed }
    StandardError.write(failure.text)
    return missed + ["the canary did not come to its end"]
  }

  private func tell(_ result: Canary.Result) {
    if context.options.wantsJSON { context.print(StableJSON.line(CanaryRecord(result))) }
    let runs = "\(TextLayout.counted(result.runs, noun: "run")) of \(result.scenario)"
    guard let property = result.property else {
      return StandardError.write(
        "canary: \(result.defect) was not found in \(runs): a campaign that misses known bugs "
          + "proves little\n")
    }
    guard !context.options.isQuiet else { return }
    StandardError.write("canary: \(result.defect) was found after \(runs) (\(property))\n")
  }
}

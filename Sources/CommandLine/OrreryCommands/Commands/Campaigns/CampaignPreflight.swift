import Exploration
import OrreryWorkers
import Reporting
import Terminal

/// The checks before a campaign's own runs: finding planted bugs (canaries), and replaying saved capsules.
struct CampaignPreflight {
  let context: CommandContext
  /// What became of the capsules that were replayed.
  private(set) var kept: [CapsuleReplay.Result] = []
  /// A sentence for each planted bug that was missed, and for each check that did not end in time.
  private(set) var omissions: [String] = []

  init(context: CommandContext) {
    self.context = context
  }

  /// Makes the checks, and returns false if a planted bug was missed, since the campaign would then prove little.
  mutating func run(
    _ files: [ScenarioFile], seeds: CampaignSeeds, plantsCanaries: Bool, capsules: [String]
  ) throws(CommandFailure) -> Bool {
    if plantsCanaries {
      omissions = try missedByCanary(files, seeds: seeds)
      guard omissions.isEmpty else { return false }
    }
    kept = try CapsuleReplay(context: context).runKept(capsules)
    omissions = capsules.filter { path in !kept.contains { $0.path == path } }
      .map { "the capsule \($0) was not replayed to its end" }
    return true
  }

  /// Plants bugs in the campaign's own scenarios, prints each result, and returns a sentence for each miss.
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

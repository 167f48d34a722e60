import Terminal
import Exploration
import OrreryPlatform

/// What a header must fulfil before a campaign is made, resumed or merged by it.
extension CampaignHeader {
  /// How many turns in each round a scenario has that varies: it has many configurations to search.
  static let shareOfVarying = 6

  /// A balance at most doubles the turns of a round.
  private var sharesAllowed: ClosedRange<Int> { 1...2 * Self.shareOfVarying * scenarios.count }

  /// What cannot be true of a header that was read from a file; nil if it is consistent.
  var inconsistency: String? {
    guard !scenarios.isEmpty,
      [references, files, digests].allSatisfy({ $0.count == scenarios.count })
    else { return "its lists of scenarios are empty or differ in length" }
    if let shares, shares.count != scenarios.count || !shares.allSatisfy(sharesAllowed.contains) {
      return "its shares do not fit its scenarios"
    }
    if boots?.values.allSatisfy(\.isReadable) == false { return "one of its boots is no seed" }
    guard part.isValid else { return "there is no part \(part)" }
    guard CampaignSeeds(option: seeds) != nil else { return "\"\(seeds)\" gives no seeds" }
    return jobs > 0 ? limits.inconsistency : "it has \(jobs) jobs"
  }

  /// Refuses different scenarios with one name: findings and reports know a scenario by its name alone.
  func requireDistinctNames(at place: String) throws(CommandFailure) {
    for (index, name) in scenarios.enumerated() {
      guard let first = scenarios.firstIndex(of: name), digests[first] != digests[index] else {
        continue
      }
      throw CommandFailure(
        badInput:
          "\(place): error: \(files[first]) and \(files[index]) are both named \"\(name)\"\n"
          + "  give one of them another name, or a campaign of its own\n")
    }
  }

  /// Whether a standing can be one of this campaign.
  func isCampaign(of standing: CampaignStanding) -> Bool {
    guard standing.ended.part == part, Set(standing.result.judged.map(\.scenario)) == Set(scenarios)
    else { return false }
    guard let run = standing.witness?.run else { return true }
    let seeds = CampaignSeeds(option: seeds)
    guard let seeds, scenarios.indices.contains(run.scenario) else { return false }
    if boots?[scenarios[run.scenario]]?.mayHave(run.seed) == true { return true }
    if let shares { return seeds.allows(run, shares: shares) }
    return seeds.allows(run, scenarios: scenarios.count, share: Self.shareOfVarying)
  }
}

extension CampaignLimits {
  /// What no command line can have given; nil if there is nothing.
  var inconsistency: String? {
    if let runs, runs < 1 { return "it is limited to \(runs) runs" }
    let longest = TimeInterval(Int64.max) / 1e9
    let wrong = [seconds, quiet_seconds].compactMap(\.self).first { $0 <= 0 || $0 > longest }
    return wrong.map { "it is limited to \($0) seconds" }
  }
}

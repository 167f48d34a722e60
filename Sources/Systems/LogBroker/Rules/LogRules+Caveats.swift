import Determinism
import ProtocolKit

extension LogRules {
  /// The rules that stop judging a partition after an admitted unclean election.
  private static let forfeitable: [LogRule] = [
    .survives, .inSyncComplete, .equalBelowWatermark, .kept, .acknowledged, .shown, .writtenOnce,
    .decided, .retained, .viewComplete, .settled, .allDecided, .producerState, .readComplete,
    .compactionSafe, .transactionStages,
  ]

  var caveats: Caveats {
    var caveats = counts.caveats
    if partitions.values.contains(where: \.isForfeited) {
      caveats.waive(Self.forfeitable, by: configuration.electionWaiver ?? "the fault wipe")
    } else if let setting = configuration.electionWaiver {
      // An election that would break these is admitted, so they cannot fail.
      caveats.waive([LogRule.survives, .inSyncComplete], by: setting)
    }
    if isForfeited(.transactions) {
      caveats.waive([LogRule.oneOutcome], by: configuration.electionWaiver ?? "the fault wipe")
    }
    if configuration.hasViews, configuration.cleaning.deletes {
      caveats.waive([LogRule.viewComplete], by: "retention")
    }
    if configuration.flush == .inBackground, let setting = configuration.electionWaiver {
      caveats.waive([LogRule.durable], by: setting)
    }
    let applies: [(rule: LogRule, isOn: Bool)] = [
      (.sendOrder, configuration.connections == .ordered),
      (.compactionSafe, configuration.cleaning.compaction != .nowhere),
      (.transactionStages, configuration.hasTransactions),
    ]
    caveats.absent = applies.filter { !$0.isOn }.map(\.rule.rule.slug)
    if let loss { caveats.report(.loss, loss.detail, allowedBy: loss.setting) }
    caveats.affected = [Caveats.Affected(.loss, count: lostRecordCount)]
    return caveats
  }

  /// The setting or fault through which a broker has come to lead without committed records.
  func setting(thatElects node: NodeID) -> String {
    let unclean = "unclean_election: \"\(configuration.uncleanElection.rawValue)\""
    if shrunk[node] == true { return "the fault wipe" }
    if shrunk[node] == nil, configuration.uncleanElection == .allowed { return unclean }
    return configuration.electionWaiver ?? "the fault wipe"
  }
}

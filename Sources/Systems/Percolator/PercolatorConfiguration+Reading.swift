import Determinism
import Exploration
import Scenarios
import SystemKit
import Text

extension PercolatorConfiguration {
  /// The role of the node that gives out timestamps.
  static let oracleRole = "oracle"
  /// The role of the nodes that keep the keys.
  static let shardRole = "shard"
  /// The role of the nodes that drive transactions.
  static let coordinatorRole = "coordinator"

  /// What serializability would promise, and snapshot isolation does not.
  static let noWriteSkew = System.Judge(
    "no-write-skew",
    summary: "The sum of two linked accounts is never negative.")

  /// The places that the servers can reach.
  static let marks = [
    "prewritten", "commit-begun", "committed", "lock-met", "lock-expired", "write-conflict",
    "rolled-forward", "rolled-back-for", "receipt-found", "collected", "too-old", "locks-checked",
    "commit-waited",
  ]

  /// What scenarios can set.
  static let options: [ConfigurationOption<PercolatorConfiguration>] = [
    .choice("commit", \.commit),
    .choice("overdraft", \.overdraft),
    .flag("require_serializable", \.requiresSerializability),
    .integer("range", \.range, in: 1...1_000_000),
    .duration("resend", \.resend, atLeast: .milliseconds(1)),
    .duration("patience", \.patience, atLeast: .milliseconds(1)),
    .duration("lock_life", \.lockLife, atLeast: .milliseconds(2)),
    .duration("retention", \.retention, atLeast: .milliseconds(1)),
    ConfigurationOption("clock_error") { (value, configuration) throws(ScenarioError) in
      configuration.clockError = try value.duration()
    }.withoutExtremes(),
  ]

  /// The setting that waives what is not promised.
  var waiver: String { "overdraft: \"\(overdraft.rawValue)\"" }

  /// What this family judges by itself.
  var judges: [HistoryJudge] {
    guard overdraft != .none else { return [] }
    return [
      HistoryJudge(Self.noWriteSkew.name, isPromised: overdraft == .jointWritten) {
        WriteSkew.check($0)
      }.waived(by: waiver)
    ]
  }
}

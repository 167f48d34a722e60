import Determinism
import LogBroker
import ProtocolKit
import Replication
import SystemKit
import Text

/// What a scenario says about the application.
extension ShopSettings {
  static let marks: [String] = [
    "append-conflict", "command-deduplicated", "command-corrupt", "aggregate-snapshot-loaded",
    "events-published", "event-repeated", "event-dead-lettered", "event-repaired",
    "event-unreadable", "customer-purged", "view-behind", "view-checkpointed", "view-rebuilt",
    "orders-reconciled", "audit-completed", "tampering-detected",
  ]

  static let storeOptions: [ConfigurationOption<ShopSettings>] = [
    .integer("snapshot_every", \.snapshotEvery, in: 1...100_000),
    .choice("erasure", \.erasure),
    .duration("relay_interval", \.relayInterval, atLeast: .milliseconds(1)),
    .duration("retry_interval", \.retryInterval, atLeast: .milliseconds(1)).withoutExtremes(),
    .integer("relay_batch", \.relayBatch, in: 1...1_000),
    .duration("audit_interval", \.auditInterval, atLeast: .milliseconds(1)),
    .integer("audit_page", \.auditPage, in: 1...10_000),
  ]

  static let viewOptions: [ConfigurationOption<ShopSettings>] = [
    .duration("lag", \.lag),
    .duration("checkpoint_interval", \.checkpointInterval, atLeast: .milliseconds(1)),
    .duration("reconcile_interval", \.reconcileInterval, atLeast: .milliseconds(1)),
    ConfigurationOption("rebuild_every") { (value, settings) throws(ScenarioError) in
      let mean = try value.duration()
      guard mean >= .milliseconds(1) else {
        throw value.failure(
          "rebuild_every must be at least 1ms", hint: "leave it out for no rebuilds")
      }
      settings.rebuildEvery = mean
    },
  ]

  static let damageOptions: [ConfigurationOption<ShopSettings>] = [
    .integer("bit_flips_of_1000", \.bitFlips, in: 0...1_000),
    .duration("tamper_every", \.tamperEvery, atLeast: .milliseconds(1)),
    ConfigurationOption("tamper") { (value, settings) throws(ScenarioError) in
      settings.tampering = try value.list { (kind) throws(ScenarioError) -> Tampering in
        try kind.choice(of: "tampering")
      }
    } written: {
      .list($0.tampering.map { .text($0.rawValue) })
    },
  ]

  /// The store is the system of record, and the rules read its row changes.
  static func complaint(about database: ReplicatedDatabase.Configuration) -> ConfigurationComplaint?
  {
    guard database.isRowBased else {
      return ConfigurationComplaint("replicate", text: "must be \"rows\" under an event store")
    }
    guard !database.losesNothing else { return nil }
    return ConfigurationComplaint(
      "database", text: "may lose committed events in a failover, after they were published",
      hint: "use failover: \"coordinated\" and an acknowledge other than \"async\"")
  }

  /// A rebuild replays the topic from offset zero.
  static func complaint(about log: ReplicatedLog.Configuration) -> ConfigurationComplaint? {
    guard log.partitionCount > 1 else {
      return ConfigurationComplaint(
        "partitions", text: "must be at least 2: the last one is the dead-letter queue")
    }
    guard !log.losesNothing else { return nil }
    return ConfigurationComplaint(
      "log", text: "must keep every acknowledged record, because views are rebuilt from it",
      hint: "leave out flush, unclean_election, retention, retention_records and compaction")
  }
}

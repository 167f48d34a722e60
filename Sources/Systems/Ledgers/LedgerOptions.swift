import SystemKit
import Text

extension LedgerConfiguration {
  /// What scenarios can set.
  static let options: [ConfigurationOption<LedgerConfiguration>] = [
    .integer("write_quorum", \.writeQuorum, in: 1...7),
    .integer("ack_quorum", \.ackQuorum, in: 1...7),
    ConfigurationOption("incremental_metadata") { (value, configuration) throws(ScenarioError) in
      configuration.readsIncrementally = try value.boolean()
    },
    .flag("format_empty_disks", \.formatsEmptyDisks),
  ]
}

import ProtocolKit
import SystemKit
import Text

/// A set of defaults, which the other options override.
enum LogBrokerPreset: String, Hashable, Sendable, CaseIterable {
  /// Settings under which no acknowledged record is lost or skipped.
  case orrery
  /// The defaults of Apache Kafka 4.0, except for durations and sizes, which stay scaled to a run of seconds.
  case kafka

  /// The options that concern this family's own clients, and so no system that embeds the log.
  ///
  /// Options are read in the order of their list, so the preset has to come first.
  static let options: [ConfigurationOption<BrokerConfiguration>] = [
    ConfigurationOption("preset") { (value, configuration) throws(ScenarioError) in
      let preset: LogBrokerPreset = try value.choice(of: "preset")
      preset.apply(to: &configuration)
    } written: { _ in
      .text(LogBrokerPreset.orrery.rawValue)
    },
    .choice("connections", \.connections),
  ]

  private func apply(to configuration: inout BrokerConfiguration) {
    guard self == .kafka else { return }
    configuration.partitionCount = 1
    configuration.replicationFactor = 1
    configuration.leastInSync = 1
    configuration.flush = .inBackground
    configuration.eligibleLeaders = .off
    configuration.cleaning.compaction = .coordinators
    configuration.connections = .ordered
    configuration.consumers.commit = .auto
    configuration.consumers.reset = .latest
    configuration.consumers.group.commitCheck = .generation
  }
}

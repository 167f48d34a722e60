import Determinism
import ProtocolKit
import SystemKit
import Text

/// What a scenario says about consumers and their sink.
extension ConsumerOptions {
  static let consumerRole = "consumer"
  static let sinkRole = "sink"

  /// The places that consumers, their group and the sink can reach.
  static let marks = [
    "rebalance-begun", "generation-begun", "member-removed", "static-member-returned",
    "commit-refused", "offsets-expired", "partitions-lost", "poll-stalled", "poll-overdue",
    "effect-unanswered", "effect-recognised", "offsets-auto-committed", "offset-rewound",
    "poll-failed", "offset-out-of-range",
  ]

  /// What the section about them can set.
  static let all: [ConfigurationOption<ConsumerOptions>] = [
    ConfigurationOption("effect") { (value, options) throws(ScenarioError) in
      options.effect = try value.choice(of: "effect")
      // The transaction commits the offsets, so a preset's auto-commit gives way.
      if options.effect == .results { options.commit = .afterProcessing }
    } written: {
      .text($0.effect.rawValue)
    },
    .choice("commit", \.commit),
    .duration("auto_commit_interval", \.autoCommitInterval, atLeast: .milliseconds(1)),
    .choice("commit_check", \.group.commitCheck),
    .integer("rewinds_of_1000", \.rewindsOf1000, in: 0...1_000),
    .choice("isolation", \.isolation),
    .choice("reset", \.reset),
    .choice("rebalancing", \.group.rebalancing),
    .choice("membership", \.group.membership),
    .duration("session", \.group.session, atLeast: .milliseconds(1))
      .extremes(.duration(.milliseconds(60)), .duration(.milliseconds(250))),
    .duration("heartbeat", \.group.heartbeat, atLeast: .milliseconds(1))
      .extremes(.duration(.milliseconds(5)), .duration(.milliseconds(30))),
    .duration("poll_interval", \.group.pollInterval, atLeast: .milliseconds(1))
      .extremes(.duration(harshPollInterval), .duration(.milliseconds(600))),
    .duration("first_delay", \.group.firstDelay),
    .duration("offsets_retention", \.group.offsetsRetention, atLeast: .milliseconds(1))
      .withoutExtremes(),
    .integer("poll_records", \.pollRecords, in: 1...1_000).extremes(
      .integer(4), .integer(harshPollRecords)),
    .duration("work", \.work),
    .duration("stall", \.stall),
    .integer("stalls_of_1000", \.stallsOf1000, in: 0...1_000),
    .duration("timeout", \.timeout, atLeast: .milliseconds(1)),
    .duration("dedupe_window", \.dedupeWindow, atLeast: .milliseconds(1)).withoutExtremes(),
  ]

  /// The section as one option of the system.
  static var section: ConfigurationOption<BrokerConfiguration> {
    ConfigurationOption("consumers") { (value, configuration) throws(ScenarioError) in
      guard configuration.hasGroup else {
        throw value.failure(
          "there are no consumers that this could be about",
          hint: "add the roles consumer: 2, sink: 1")
      }
      let defaults = configuration.consumers
      configuration.consumers = try value.object { (section) throws(ScenarioError) in
        var options = defaults
        try section.read(all, into: &options)
        return options
      }
    }
  }
}

extension ConsumerOptions {
  /// Switches known bugs on.
  mutating func plant(_ defects: ConsumerDefects) {
    self.defects = defects
    group.defects = defects
  }
}

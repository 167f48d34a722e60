import Determinism
import SystemKit
import Text

extension BatchOptions {
  /// What scenarios can set.
  static let all: [ConfigurationOption<BatchOptions>] = [
    .choice("job", \.job),
    .duration("job_interval", \.jobInterval, atLeast: .milliseconds(1)),
    .integer("events_per_interval", \.eventsPerInterval, in: 0...1_000_000).withoutExtremes(),
    .duration("window", \.window, atLeast: .milliseconds(1)),
    .integer("shuffle_partitions", \.shufflePartitions, in: 1...16),
    .choice("intermediate", \.intermediate),
    .integer("checkpoint_interval", \.checkpointInterval, in: 0...64),
    .flag("sort_before_repartition", \.sortsBeforeRepartition),
    .integer("replication", \.replication, in: 1...8),
    .integer("slots", \.slots, in: 1...16),
    .flag("speculation", \.speculates),
    .integer("speculation_multiplier", \.speculationMultiplier, in: 1...16),
    .duration("heartbeat_interval", \.heartbeatInterval, atLeast: .milliseconds(1))
      .extremes(.duration(.milliseconds(8)), .duration(.milliseconds(60))),
    .duration("executor_timeout", \.executorTimeout, atLeast: .milliseconds(1))
      .extremes(.duration(.milliseconds(70)), .duration(.milliseconds(500))),
    .duration("fetch_timeout", \.fetchTimeout, atLeast: .milliseconds(1)),
    .span("task_time", shortest: \.taskShortest, longest: \.taskLongest),
    .integer("stragglers", \.stragglers, in: 0...100).extremes(.integer(30)),
    .duration("straggler_delay", \.stragglerDelay).extremes(.duration(.milliseconds(20))),
    .integer("task_failures", \.taskFailures, in: 0...90).extremes(.integer(30)),
  ]
}

import Determinism
public import SystemKit
import Text

extension RaftConfiguration {
  /// The places that servers can reach.
  public static let marks = [
    "election-started", "leader-elected", "leader-stepped-down", "entries-truncated",
    "log-conflict", "vote-granted",
  ]

  /// The places that servers reach only with a snapshot interval.
  static let snapshotMarks: [String] = ["snapshot-taken", "snapshot-installed"]

  /// What scenarios can set in every system that has Raft inside.
  public static let timeouts: [ConfigurationOption<RaftConfiguration>] = [
    .duration("election_timeout", \.electionTimeout, atLeast: Nanoseconds(1)),
    .duration("heartbeat", \.heartbeatInterval, atLeast: Nanoseconds(1)),
  ]

  /// What scenarios can set.
  static let options =
    timeouts + [
      .integer("max_entries_per_append", \.maxEntriesPerAppend, in: 1...10_000),
      .integer("max_appends_in_flight", \.maxAppendsInFlight, in: 1...1_000),
      .integer("max_sessions", \.maxSessions, in: 1...100_000),
      ConfigurationOption("snapshot_interval") { (value, configuration) throws(ScenarioError) in
        configuration.snapshotInterval = try value.integer(in: 1...1_000_000)
      },
      ConfigurationOption("replication_quorum") { (value, configuration) throws(ScenarioError) in
        configuration.replicationQuorum = try value.integer(in: 1...31)
      },
    ]
}

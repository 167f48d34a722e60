import Determinism
import ProtocolKit
import SystemKit
import Text

extension DynamoConfiguration {
  /// The places that servers can reach.
  static let marks = [
    "siblings", "stale-replica", "partial-write", "stand-in", "hint-handed-off",
    "replicas-compared", "deletion-forgotten", "ring-changed", "proposed", "ballot-refused",
    "open-proposal",
  ]

  /// What scenarios can set.
  static let options: [ConfigurationOption<DynamoConfiguration>] = [
    .integer("replicas", \.replicas, in: 1...31),
    .integer("read_quorum", \.readQuorum, in: 1...31),
    .integer("write_quorum", \.writeQuorum, in: 1...31),
    .integer("virtual_nodes", \.virtualNodes, in: 1...256),
    .choice("versions", \.rules.conflicts),
    .choice("times", \.times),
    .choice("read_repair", \.readRepair),
    .choice("quorum", \.quorum),
    .duration("timeout", \.timeout, atLeast: .milliseconds(1)),
    ConfigurationOption("read_timeout") { (value, configuration) throws(ScenarioError) in
      configuration.readTimeout = try value.duration()
      guard configuration.readTimeout ?? .zero < .milliseconds(1) else { return }
      throw value.failure("read_timeout must be at least 1ms")
    }.withoutExtremes(),
    .duration("stand_in_after", \.standInAfter, atLeast: .milliseconds(1)),
    .duration("hint_lifetime", \.hintLifetime),
    .duration("anti_entropy", \.antiEntropy),
    // It is an assumption about the network: no message takes longer.
    .duration("gc_grace", \.grace).withoutExtremes(),
    ConfigurationOption("tombstone_lifetime") { (value, configuration) throws(ScenarioError) in
      configuration.tombstoneLifetime = try value.longDuration()
    },
    .duration("sync_period", \.syncPeriod).withoutExtremes(),
    .integer("snapshot_every", \.snapshotEvery, in: 10...1_000_000),
    .server("joins", \.joining),
    .server("leaves", \.leaving),
    .duration("change_at", \.changeAt),
  ]
}

extension ConfigurationOption<DynamoConfiguration> {
  /// One of the servers, by its name.
  fileprivate static func server(
    _ name: String, _ path: any WritableKeyPath<DynamoConfiguration, NodeID?> & Sendable
  ) -> Self {
    Self(name) { (value, configuration) throws(ScenarioError) in
      let servers = configuration.servers.nodes
      // The names depend on the cluster, so the reference must show text and not a fixed choice.
      _ = try value.string()
      let chosen = try value.choice(of: "server", among: servers.map(\.description))
      configuration[keyPath: path] = servers.first { $0.description == chosen }
    }
  }
}

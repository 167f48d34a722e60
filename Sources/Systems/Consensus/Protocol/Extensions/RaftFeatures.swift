import Determinism
import ProtocolKit

/// The extensions of basic Raft; all are off by default.
struct RaftFeatures: Hashable, Sendable {
  var preVote: Bool = false
  var checkQuorum: Bool = false
  var leaseReads: Bool = false
  /// How far any clock's rate may be from true time while leases are safe, in parts per billion.
  var maxClockDrift: Int64 = 50_000_000
  var followerReads: Bool = false
  /// How many keys and sessions one InstallSnapshot carries; nil for all.
  var snapshotChunkSize: Int?
  /// How many servers vote at first, while the others wait to be added; nil for all.
  var initialVoters: Int?
  /// Whether a change of one voter goes through a joint configuration too.
  var jointConsensus: Bool = false
  var replacesWiped: Bool = false
  /// After how long a silence a voter is demoted; nil for never.
  var deadServerThreshold: Nanoseconds?
  /// How many voters such demotions must leave.
  var minQuorum: Int = 3
  var script: [ScriptedChange] = []
  /// The mean intervals of the operator's random requests.
  var membershipInterval: Nanoseconds?
  var transferInterval: Nanoseconds?

  /// Whether the log holds configurations.
  var changesMembership: Bool {
    initialVoters != nil || replacesWiped || !script.isEmpty || membershipInterval != nil
      || deadServerThreshold != nil
  }

  var isAnyOn: Bool {
    preVote || checkQuorum || followerReads || snapshotChunkSize != nil || transferInterval != nil
  }
}

extension RaftConfiguration {
  /// The configuration before the first entry; nil where membership is fixed.
  var initialSeats: Seats? {
    guard features.changesMembership else { return nil }
    return Seats(voters: ServerSet(members.nodes.prefix(features.initialVoters ?? members.count)))
  }

  /// What is wrong with the extensions.
  var featureComplaint: ConfigurationComplaint? {
    if features.leaseReads, !features.checkQuorum {
      return ConfigurationComplaint(
        "lease_reads", text: "needs check_quorum", hint: "add check_quorum: true")
    }
    if members.count > ServerSet.capacity,
      features.changesMembership || features.transferInterval != nil
    {
      return ConfigurationComplaint(
        features.changesMembership ? "voters" : "transfer_every",
        text: "allows at most \(ServerSet.capacity) servers", hint: "there are \(members.count)")
    }
    guard features.changesMembership else { return nil }
    guard features.preVote else {
      return ConfigurationComplaint(
        "pre_vote", text: "must be on when membership changes",
        hint: "add pre_vote: true; otherwise removed servers depose leaders")
    }
    guard replicationQuorum == nil else {
      return ConfigurationComplaint(
        "replication_quorum", text: "cannot be combined with membership changes", hint: "remove it")
    }
    guard features.deadServerThreshold ?? electionTimeout >= electionTimeout else {
      return ConfigurationComplaint(
        "dead_server_last_contact_threshold", text: "must be at least election_timeout",
        hint: "otherwise a few lost heartbeats change the configuration")
    }
    guard features.initialVoters ?? 0 <= members.count else {
      return ConfigurationComplaint(
        "voters", text: "must be at most the number of servers", hint: "there are \(members.count)")
    }
    return nil
  }
}

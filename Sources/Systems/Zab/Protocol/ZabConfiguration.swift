import Determinism
import ProtocolKit

/// What every server of an ensemble is told at the start.
struct ZabConfiguration: ValidatedConfiguration {
  var members: Membership
  /// After this much silence a follower gives up its leader, and a leader a follower.
  var electionTimeout: Nanoseconds = .milliseconds(150)
  /// How often a leader pings, and a looking server repeats its vote.
  var heartbeat: Nanoseconds = .milliseconds(50)
  /// How many packets a segment carries when they are first transmitted.
  var maxBatch: Int = 64
  var maxSessions: Int = 256
  /// After how many delivered transactions a snapshot replaces them; nil for never.
  var snapshotInterval: Int?
  var defects: ZabDefects = []

  /// How long a leader may take for discovery and synchronization.
  var initLimit: Nanoseconds { electionTimeout * 2 }
  /// How long a server waits for a better vote once a quorum agrees.
  var finalizeWait: Nanoseconds { heartbeat / 4 }
  /// The period of retransmissions and delayed acknowledgements.
  var tick: Nanoseconds { heartbeat / 4 }
  /// The most ticks between two retransmissions: a quarter of the election timeout.
  var longestPause: Int { Int(electionTimeout.count / heartbeat.count) }

  var complaint: ConfigurationComplaint? {
    guard heartbeat >= electionTimeout else { return nil }
    return ConfigurationComplaint(
      "heartbeat", text: "must be shorter than election_timeout", hint: "use about a third of it")
  }
}

import Determinism
import ProtocolKit

/// The options of all three detectors; each ignores those of the others.
struct MembershipOptions: Sendable {
  enum Detector: String, Hashable, Sendable, CaseIterable {
    case timeout, phi, swim
  }

  var detector: Detector = .swim
  var swim: SwimOptions = SwimOptions()
  var heartbeats: HeartbeatOptions = HeartbeatOptions()
  /// The scenario's claim that no healthy member is ever declared dead; only rules read it.
  var claimsAccuracy: Bool = false
  /// The scenario's claim about detection time, or zero; only rules read it.
  var detectionBound: Nanoseconds = .zero
}

/// memberlist's `DefaultLANConfig`, and Serf's `ReconnectInterval`.
struct SwimOptions: Sendable {
  var probeInterval: Nanoseconds = .seconds(1)
  var probeTimeout: Nanoseconds = .milliseconds(500)
  var indirectChecks: Int = 3
  var suspicionMult: Int = 4
  var suspicionMaxTimeoutMult: Int = 6
  var awarenessMaxMultiplier: Int = 8
  var retransmitMult: Int = 4
  var gossipInterval: Nanoseconds = .milliseconds(200)
  var gossipNodes: Int = 3
  var gossipToTheDeadTime: Nanoseconds = .seconds(30)
  var udpBufferSize: Int = 1400
  var pushPullInterval: Nanoseconds = .seconds(30)
  var reconnectInterval: Nanoseconds = .seconds(30)
}

/// Akka's `failure-detector` settings, and Cassandra's `max_local_pause`.
struct HeartbeatOptions: Sendable {
  var interval: Nanoseconds = .seconds(1)
  var acceptablePause: Nanoseconds = .seconds(3)
  var reaperInterval: Nanoseconds = .seconds(1)
  var threshold: Int = 8
  var maxSampleSize: Int = 1000
  var minStdDeviation: Nanoseconds = .milliseconds(100)
  /// Zero switches the guard off.
  var maxLocalPause: Nanoseconds = .zero
}

/// When a server joins and leaves by the script, on its own monotonic clock.
struct Tenure: Sendable {
  /// Nil for a seed, which is a member from the start.
  var joins: LocalTime?
  var leaves: LocalTime?
}

/// What every node is told; the servers are the first nodes of the cluster.
struct MembershipConfiguration: Sendable {
  let options: MembershipOptions
  /// One for each server.
  let tenures: [Tenure]
  /// The view with which every server starts: the seeds, alive.
  let seedView: [MemberRecord]
  let limits: SwimLimits
  let defects: MembershipDefects

  init(_ options: MembershipOptions, tenures: [Tenure], defects: MembershipDefects = []) {
    (self.options, self.tenures, self.defects) = (options, tenures, defects)
    seedView = tenures.map { MemberRecord($0.joins == nil ? .alive : .left) }
    limits = SwimLimits(options.swim, members: tenures.count)
  }

  var size: Int { tenures.count }
}

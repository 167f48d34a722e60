import Determinism
import ProtocolKit

/// Compares all views with the truth: who is right in the end, how soon, and how often wrong on the way.
struct OutcomeGhost: Sendable {
  private struct Server: Sendable {
    var view: [MemberRecord]
    var isMember: Bool = false
    var joinedAt: Instant = .start
    /// When it crashed, while it is down.
    var crashedAt: Instant?
    var isDetected: Bool = false
    /// Whether it has ever crashed or left; verdicts on it are no false positives then.
    var hasFailed: Bool = false
    var isDeadForGood: Bool = false
    var wasAccused: Bool = false
  }

  private let configuration: MembershipConfiguration
  private var servers: [Server]
  /// The crashes whose detection bound has not passed yet, oldest first.
  private var unjudged: [(server: NodeID, at: Instant)] = []
  /// The instant of the latest event.
  private(set) var now: Instant = .start
  private var firstDetectionTimes: [Nanoseconds] = []
  private var detectionTimes: [Nanoseconds] = []
  private var falsePositives: Int = 0

  init(_ configuration: MembershipConfiguration) {
    self.configuration = configuration
    servers = Array(repeating: Server(view: configuration.seedView), count: configuration.size)
  }

  /// Whether servers that joined may never learn of each other, because every seed is gone.
  var lacksSeed: Bool {
    configuration.tenures.contains { $0.joins != nil }
      && !zip(configuration.tenures, servers).contains {
        $0.joins == nil && $0.leaves == nil && !$1.isDeadForGood
      }
  }

  /// The setting under which a detector can go on accusing healthy members on a healthy network.
  ///
  /// After a burst of heartbeats, phi can take an ordinary interval for an outage, and so never samples one again.
  var flappingCause: String? {
    let options = configuration.options.heartbeats
    return switch configuration.options.detector {
    case .timeout where options.acceptablePause == .zero: "acceptable_heartbeat_pause: \"0s\""
    case .phi where options.acceptablePause <= options.interval:
      "an acceptable_heartbeat_pause of at most heartbeat_interval"
    case .timeout, .phi, .swim: nil
    }
  }

  var metrics: [Metric] {
    let healthy = servers.filter { $0.isMember && !$0.hasFailed }
    return [
      Metric("first detection", durations: firstDetectionTimes),
      Metric("detection", durations: detectionTimes),
      Metric("false positives per run", total: falsePositives, per: 1),
      Metric(
        "healthy members declared dead", hits: healthy.count { $0.wasAccused }, of: healthy.count),
    ]
  }

  func isMember(_ node: NodeID) -> Bool { servers[node.denseIndex].isMember }

  mutating func join(_ node: NodeID) {
    let place = node.denseIndex
    (servers[place].isMember, servers[place].joinedAt, servers[place].crashedAt) = (true, now, nil)
  }

  mutating func leave(_ node: NodeID) {
    (servers[node.denseIndex].isMember, servers[node.denseIndex].hasFailed) = (false, true)
  }

  mutating func crash(_ node: NodeID) {
    let place = node.denseIndex
    if servers[place].isMember {
      (servers[place].crashedAt, servers[place].isDetected) = (now, false)
      if configuration.options.detectionBound > .zero { unjudged.append((node, now)) }
    }
    leave(node)
    servers[place].view = configuration.seedView
  }

  mutating func die(_ node: NodeID) { servers[node.denseIndex].isDeadForGood = true }

  mutating func change(
    _ member: NodeID, to record: MemberRecord, at node: NodeID, _ step: inout MemberStep
  ) throws(InvariantViolation) {
    let wasLive = servers[node.denseIndex].view[member].isLive
    servers[node.denseIndex].view[member] = record
    guard wasLive, record.status == .dead else { return }
    guard !servers[member.denseIndex].hasFailed else { return measure(member, detectedBy: node) }
    falsePositives += 1
    servers[member.denseIndex].wasAccused = true
    guard configuration.options.claimsAccuracy else { return }
    try step.require(
      .strongAccuracy, that: false, otherwise: "a healthy member is declared dead",
      detail: "\(node) declares \(member) dead, which has never crashed"
        + "\(about: Subject.record(of: member, at: node))")
  }

  /// Learns the true instant of the event that begins.
  @inline(__always)
  mutating func advance(to instant: Instant, _ step: inout MemberStep) throws(InvariantViolation) {
    now = instant
    if !unjudged.isEmpty { try judgeBounds(&step) }
  }

  func judgeEnd(_ step: inout MemberStep) throws(InvariantViolation) {
    for (place, server) in servers.enumerated() {
      try judgeTenure(of: NodeID(place), &step)
      guard configuration.options.claimsAccuracy, !server.hasFailed else { continue }
      step.counts[.strongAccuracy] += 1
    }
    try judgeViews(.completeness, otherwise: "a failure is never detected", &step) { record, _ in
      !record.isLive
    }
    guard !lacksSeed, flappingCause == nil else { return }
    try judgeViews(.eventualAccuracy, otherwise: "a healthy member stays dead", &step) {
      record, _ in record.isLive
    }
    try judgeViews(.convergence, otherwise: "the views do not converge", &step) { $0 == $1 }
  }

  /// Holds each member's record of another server against that server's own.
  ///
  /// Completeness is about the servers that are gone, and the other rules are about the members.
  private func judgeViews(
    _ rule: MembershipRule, otherwise kind: String, _ step: inout MemberStep,
    holds: (_ record: MemberRecord, _ own: MemberRecord) -> Bool
  ) throws(InvariantViolation) {
    let subjects = servers.indices.filter { servers[$0].isMember != (rule == .completeness) }
    let own = servers.indices.map { servers[$0].view[$0] }
    for (observer, server) in servers.enumerated() where server.isMember {
      for place in subjects where place != observer {
        try step.require(
          rule, that: holds(server.view[place], own[place]), otherwise: kind,
          detail: "in the end \(NodeID(observer)) has \(NodeID(place)) as \(server.view[place]), "
            + "although \(NodeID(place)) is "
            + "\(rule == .completeness ? "gone" : "connected and \(own[place])")"
            + "\(about: Subject.record(of: NodeID(place), at: NodeID(observer)))")
      }
    }
  }

  private func judgeTenure(of node: NodeID, _ step: inout MemberStep) throws(InvariantViolation) {
    let (tenure, server) = (configuration.tenures[node.denseIndex], servers[node.denseIndex])
    let isDue = tenure.leaves == nil && !server.isDeadForGood
    guard tenure.joins != nil || tenure.leaves != nil || server.isMember != isDue else { return }
    try step.require(
      .tenure, that: server.isMember == isDue, otherwise: "a server does not follow the script",
      detail: "in the end \(node) is \(server.isMember ? "still a" : "not a") member")
  }

  private mutating func measure(_ member: NodeID, detectedBy node: NodeID) {
    guard let crash = servers[member.denseIndex].crashedAt,
      servers[node.denseIndex].joinedAt < crash
    else { return }
    if !servers[member.denseIndex].isDetected { firstDetectionTimes.append(now - crash) }
    servers[member.denseIndex].isDetected = true
    detectionTimes.append(now - crash)
  }

  /// Only members that have run since before the crash owe a verdict.
  private mutating func judgeBounds(_ step: inout MemberStep) throws(InvariantViolation) {
    let bound = configuration.options.detectionBound
    while let (member, crash) = unjudged.first, crash + bound < now {
      unjudged.removeFirst()
      guard servers[member.denseIndex].crashedAt == crash else { continue }
      for (place, server) in servers.enumerated() where server.isMember && server.joinedAt < crash {
        try step.require(
          .detectionBound, that: !server.view[member].isLive,
          otherwise: "a crash is not detected in time",
          detail: "\(NodeID(place)) still has \(member) as live \(bound) after its crash"
            + "\(about: Subject.record(of: member, at: NodeID(place)))")
      }
    }
  }
}

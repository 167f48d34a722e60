import Determinism
import ProtocolKit

/// Places faults during a run, by what any observer could see: traffic, timers, writes and log lines.
///
/// It alternates between waiting for a cue and making a move. A move ends the partition of the last one,
/// leaves another bare quorum connected, and may restart a node. Consecutive quorums then overlap in few
/// nodes, so what one of those has forgotten is lost to clients.
struct Nemesis: Sendable {
  /// What it waits for.
  enum Cue: Sendable {
    /// A message, connection or log line of a kind that has not been seen for a timeout.
    case rare
    /// A client has learned that an update succeeded.
    case success
    /// A server has sent something to a client.
    case reply
    /// A server has written, and its fsync is still to come.
    case write
    /// Nothing but the deadline.
    case time
  }

  /// The subject of its draws; no kind of fault has this key or the next.
  static let key: UInt64 = 1_000
  /// As many as a kind of random fault may have.
  private static let mostMoves: UInt64 = 10_000

  /// The scenario's profile, with only the entries that it may draw on.
  let profile: FaultProfile
  let cluster: ClusterShape
  /// The servers that it attacks in this run.
  let arena: [NodeID]
  let healsAt: Instant
  /// Keys the preferences of this run, so that runs differ as in swarm testing.
  let temperament: Draw

  var observations: Observations
  /// The system's timeout, as of the last move.
  var timeout: Nanoseconds
  /// What it waits for, and how many more of those.
  var awaited: (cue: Cue, count: Int) = (.rare, 1)
  var deadline: Instant
  /// When the faults of the last move have all begun and those of the one before have ended.
  var settled: Instant = .start
  var moves: UInt64 = 0
  /// The servers that the last move has cut off.
  var minority: [NodeID] = []
  /// The servers whose disks it has stalled.
  var stalled: [NodeID] = []
  var downtimes: [Downtime]
  private var lastReplier: NodeID?

  init(
    profile: FaultProfile, cluster: ClusterShape, plan: FaultPlan, healsAt: Instant,
    randomness: Randomness
  ) {
    var own: FaultProfile = profile
    own.entries.removeAll { !profile.isPlaceable($0, in: cluster) }
    (self.profile, self.cluster, self.healsAt) = (own, cluster, healsAt)
    temperament = randomness.draw(.swarm, Self.key)
    let groups: [[NodeID]] = cluster.groups.map(\.nodes).filter {
      $0.count > 1 && $0.allSatisfy(cluster.isServer)
    }
    arena = temperament.element(of: groups + [cluster.servers]) ?? cluster.servers
    observations = Observations(nodeCount: cluster.nodeCount)
    timeout = Self.shortestTimeout(in: own)
    deadline = .start + (healsAt - .start) / 4
    downtimes = plan.entries.compactMap { $0.downtime(in: cluster, until: healsAt) }
    awaited = cue(from: [(.success, 1), (.rare, 1)], topic: 9, by: temperament.purpose(1))
  }

  /// Programs that count ticks hide their timeouts, so the scenario's shortest partition is a lower bound.
  static func shortestTimeout(in profile: FaultProfile) -> Nanoseconds {
    let entry: FaultProfile.Entry? = FaultKind.adaptive.lazy.compactMap(profile.entry).first
    return max(entry?.rhythm.shortest ?? .zero, .milliseconds(1))
  }

  /// Takes in a message that is sent or has arrived; returns the server to move against, if it is time.
  mutating func notice(
    _ shape: UInt64, at node: NodeID, with peer: NodeID, isArrival: Bool, at now: Instant
  ) -> NodeID? {
    guard arena.contains(node) else { return nil }
    observations.countMessage(at: node)
    let isClient: Bool = !cluster.isServer(peer)
    if isClient, !isArrival {
      lastReplier = node
      if isDue(after: .reply, at: now) { return node }
    }
    // What clients ask says little about the state of a server, and it does not matter who asks.
    guard !isClient || !isArrival else { return nil }
    let link: UInt64 = isClient ? 0 : UInt64(peer.index + 1) << 1 | (isArrival ? 1 : 0)
    return notice(shape, at: node, context: link, at: now)
  }

  /// Takes in a log line or a message at a server; returns that server if it is time to move.
  mutating func notice(_ shape: UInt64, at node: NodeID, context: UInt64, at now: Instant)
    -> NodeID?
  {
    guard arena.contains(node) else { return nil }
    var event: Digest = Digest()
    event.absorb(shape, UInt64(node.index) << 32 ^ context)
    let isRare: Bool = observations.isRare(event, at: now, gap: timeout)
    return isDue(after: isRare ? .rare : nil, at: now) ? node : nil
  }

  mutating func noticeWrite(at node: NodeID, at now: Instant) -> NodeID? {
    arena.contains(node) && isDue(after: .write, at: now) ? node : nil
  }

  mutating func noticeSuccess(at now: Instant) -> NodeID? {
    isDue(after: .success, at: now) ? lastReplier ?? arena.first : nil
  }

  /// Short timers only pace work, and long ones never expire during the chaos phase.
  mutating func noticeTimer(_ delay: Nanoseconds, at node: NodeID) {
    guard delay >= .milliseconds(1), delay <= (healsAt - .start) / 4, arena.contains(node)
    else { return }
    observations.countTimer(delay)
  }

  private mutating func isDue(after cue: Cue?, at now: Instant) -> Bool {
    guard now > settled, now + Move.delay < healsAt, moves < Self.mostMoves else { return false }
    if cue == awaited.cue { awaited.count -= 1 }
    return awaited.count <= 0 || now >= deadline
  }

  /// Chooses a cue, and how many of them to let pass.
  func cue(from options: [(Cue, UInt64)], topic: UInt64, by draw: Draw) -> (cue: Cue, count: Int) {
    let cue: Cue = choose(from: options, topic: topic, by: draw) ?? .time
    // An election has a few rare steps for each server.
    let most: UInt64 = cue == .rare ? 7 * UInt64(arena.count) : 6
    return (cue, 1 + Int(draw.purpose(30).below(1 + draw.purpose(31).below(most))))
  }

  /// Chooses by weight, after this run's temperament has made some options rare and others frequent.
  func choose<Option>(from options: [(Option, UInt64)], topic: UInt64, by draw: Draw) -> Option? {
    let weights: [UInt64] = options.indices.map { place in
      let liking: Draw = temperament.purpose(topic << 8 | UInt64(place))
      return options[place].1 * (liking.element(of: [1, 8, 8, 32]) ?? 1)
    }
    return draw.purpose(topic).weighted(weights).map { options[$0].0 }
  }
}

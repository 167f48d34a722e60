import Determinism
import ProtocolKit

/// What a server has heard since it began to look, follow or lead, with times by its own clock.
///
/// It is rebuilt from the server's inputs, so it shares no bookkeeping with the server.
struct ZabTenure: Sendable {
  /// A connection, as far as its packets show it.
  struct Link: Sendable {
    var heard: LocalTime
    var peer: ZabPort?
    var own: ZabPort?
    /// Whether the peer has shown that it knows this end; a late FOLLOWERINFO does not.
    var isConfirmed: Bool = false
    var isSynchronized: Bool = false
  }

  let role: ZabRole
  let since: LocalTime
  /// The highest round that it began with or has heard of.
  var round: Int
  /// Who has named each server as the leader.
  var backers: SortedMap<NodeID, NodeSet> = SortedMap()
  var links: SortedMap<NodeID, Link> = SortedMap()
  /// The epoch that it has proposed as a leader.
  var epoch: ZabEpoch?
  var phase: ZabPhase = .discovery
  var acknowledged: SortedMap<NodeID, Zxid> = SortedMap()
  /// Whether a peer has told it something that ends the role.
  var isDismissed: Bool = false
  /// How many timers have fired since the silence of its leader became too long.
  var lateTimers: Int = 0

  mutating func note(_ message: ZabMessage, from sender: NodeID) {
    if case .notification(let notification) = message {
      round = max(round, notification.round)
      backers[notification.vote.leader, default: NodeSet()].insert(sender)
    } else if case .reset(let port) = message, links[sender]?.own == port {
      links[sender] = nil
      if role == .follower { isDismissed = true }
    }
  }

  /// Takes note of a deed of a server whose log, as written, adds up to `disk`.
  mutating func note(_ deed: ZabMessage.Observation, at now: LocalTime, disk: ZabRules.Disk) {
    switch deed {
    case .took(let packet, let sender, let port):
      if let port { hear(packet, from: sender, at: port, now: now) }
      note(packet, from: sender, disk: disk)
    case .wrote(let record, _):
      if case .acceptedEpoch(let accepted) = record, epoch == nil { epoch = accepted }
    case .discovered: phase = .synchronization
    case .established: phase = .broadcast
    case .delivered, .restored: break
    }
  }

  private mutating func hear(
    _ packet: ZabPacket, from sender: NodeID, at port: ZabPort, now: LocalTime
  ) {
    var link = links[sender] ?? Link(heard: now)
    if let known = link.peer, known != port {
      // A late packet of an earlier connection does not end this one.
      guard known < port else { return }
      link = Link(heard: now)
    }
    (link.heard, link.peer, lateTimers) = (now, port, 0)
    if case .followerInfo = packet {} else { link.isConfirmed = true }
    if case .ackNewLeader = packet { link.isSynchronized = true }
    links[sender] = link
  }

  private mutating func note(_ packet: ZabPacket, from sender: NodeID, disk: ZabRules.Disk) {
    switch packet {
    case .followerInfo(let accepted): if let epoch, accepted > epoch { isDismissed = true }
    case .leaderInfo(let offered): if offered < disk.accepted { isDismissed = true }
    case .ackEpoch(_, let recency, _):
      if phase == .discovery, recency > disk.recency { isDismissed = true }
    case .ackNewLeader(_, let zxid), .ack(let zxid): acknowledged[sender] = zxid
    case .diff, .trunc, .snap, .newLeader, .upToDate, .proposal, .commit, .ping: break
    }
  }
}

import Determinism
import ProtocolKit

/// What members and their clients send.
enum MembershipMessage: Sendable {
  case heartbeat
  /// A SWIM datagram; every one carries as many pending updates as fit.
  case packet(PacketKind, [MemberUpdate])
  /// The sender's whole view.
  case pushPull([MemberRecord], isReply: Bool)
  case countMembers(RequestID)
  case memberCount(RequestID, Int)
}

/// What a SWIM datagram says besides its updates.
enum PacketKind: Hashable, Sendable {
  /// `suspectedAt` tells a suspect of the suspicion at once (Lifeguard's buddy system).
  case ping(RequestID, suspectedAt: UInt32?)
  case pingRequest(RequestID, target: NodeID)
  case ack(RequestID)
  /// The relay is reachable, but has no ack from the target.
  case nack(RequestID)
  case gossip
}

extension MembershipMessage: WireMessage {
  /// What a member tells the rules.
  enum Observation: Sendable {
    case changed(NodeID, MemberRecord)
    /// The interval before this heartbeat went into the window of the phi accrual detector.
    case sampled
    /// It begins to take part: at its start, or when the script adds it.
    case joined
    /// It has dropped a message unread.
    case discarded
  }

  var wireSize: Int {
    switch self {
    case .packet(_, let updates): 32 + MemberUpdate.wireSize * updates.count
    case .pushPull(let view, _): 32 + MemberUpdate.wireSize * view.count
    case .heartbeat, .countMembers, .memberCount: 32
    }
  }

  var description: String {
    switch self {
    case .heartbeat: "heartbeat"
    case .packet(let kind, []): "\(kind)"
    case .packet(let kind, let updates):
      "\(kind): " + updates.prefix(4).map(\.description).joined(separator: ", ")
        + (updates.count > 4 ? " and \(updates.count - 4) more" : "")
    case .pushPull(let view, let isReply): "push-pull\(isReply ? " reply" : ""): \(view.summary)"
    case .countMembers: "count members"
    case .memberCount(_, let count): "\(count, of: "member")"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .heartbeat: visitor.visit(case: 1)
    case .packet(let kind, let updates): visitor.visit(case: 2, kind, updates)
    case .pushPull(let view, let isReply):
      visitor.visit(case: 3, view)
      visitor.visit(isReply)
    case .countMembers(let request): visitor.visit(case: 4, request)
    case .memberCount(let request, let count): visitor.visit(case: 5, request, count)
    }
  }
}

extension PacketKind: Visitable, CustomStringConvertible {
  var description: String {
    switch self {
    case .ping(let probe, nil): "ping \(probe.label)"
    case .ping(let probe, let incarnation?): "ping \(probe.label) to a suspect@\(incarnation)"
    case .pingRequest(let probe, let target): "ping-req \(probe.label) for \(target)"
    case .ack(let probe): "ack \(probe.label)"
    case .nack(let probe): "nack \(probe.label)"
    case .gossip: "gossip"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .ping(let probe, let incarnation):
      visitor.visit(case: 1, probe)
      visitor.visit(incarnation.map { UInt64($0) })
    case .pingRequest(let probe, let target): visitor.visit(case: 2, probe, target)
    case .ack(let probe): visitor.visit(case: 3, probe)
    case .nack(let probe): visitor.visit(case: 4, probe)
    case .gossip: visitor.visit(case: 5)
    }
  }
}

extension RequestID {
  /// The sequence number, after the number of restarts if there were any.
  fileprivate var label: String {
    number >> 32 == 0 ? "#\(number)" : "#\(number >> 32).\(number & 0xFFFF_FFFF)"
  }
}

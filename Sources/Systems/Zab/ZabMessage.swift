import Consensus
import Determinism
import ProtocolKit
import Workloads

/// What Zab's servers and their clients send each other.
enum ZabMessage: ServiceMessage {
  typealias Application = KeyValueStore
  typealias Request = ServiceRequest<KeyValueStore>
  typealias Reply = ServiceReply<KeyValueStore>

  /// What a server tells the rules.
  enum Observation: Sendable {
    /// A packet whose turn has come, with the sender's port, which a leader's packet to itself lacks.
    case took(ZabPacket, from: NodeID, at: ZabPort?)
    case wrote(ZabRecord, at: JournalPosition)
    /// As a leader it ends discovery: its history is the epoch's initial history.
    case discovered(ZabEpoch)
    /// As a leader it ends synchronization.
    case established(ZabEpoch)
    case delivered(ZabTransaction, position: Int)
    indirect case restored(ZabSnapshot)
  }

  case notification(ZabNotification)
  case segment(ZabSegment)
  /// The connection of this port of the recipient has no other end.
  case reset(ZabPort)
  case request(Request)
  case reply(Reply)

  var asReply: Reply? {
    if case .reply(let reply) = self { reply } else { nil }
  }

  /// Forty bytes, and forty more for each packet.
  var wireSize: Int {
    if case .segment(let segment) = self { 40 + 40 * segment.packets.count } else { 40 }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .notification(let notification): visitor.visit(case: 1, notification)
    case .segment(let segment): visitor.visit(case: 2, segment)
    case .reset(let port): visitor.visit(case: 3, port)
    case .request(let request): visitor.visit(case: 4, request)
    case .reply(let reply): visitor.visit(case: 5, reply)
    }
  }

  var description: String {
    switch self {
    case .notification(let notification): notification.description
    case .segment(let segment): segment.description
    case .reset: "connection reset"
    case .request(let request): "request \(request.id.number): \(request)"
    case .reply(let reply): "reply \(reply.id.number): \(reply)"
    }
  }
}

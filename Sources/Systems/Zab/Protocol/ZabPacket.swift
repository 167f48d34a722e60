import Consensus
import Determinism

/// What a leader and a follower say on their connection, under the names of Zab 1.0.
enum ZabPacket: Sendable {
  case followerInfo(accepted: ZabEpoch)
  case leaderInfo(ZabEpoch)
  /// Not fresh if the follower had accepted the epoch before, perhaps from another leader.
  case ackEpoch(ZabEpoch, ZabRecency, isFresh: Bool)
  case diff
  case trunc(Zxid)
  indirect case snap(ZabSnapshot)
  case newLeader(ZabEpoch)
  case ackNewLeader(ZabEpoch, last: Zxid)
  case upToDate(committed: Zxid)
  case proposal(ZabTransaction)
  /// Covers all earlier proposals too, as does a commit.
  case ack(Zxid)
  case commit(Zxid)
  case ping
}

extension ZabPacket: Visitable, CustomStringConvertible {
  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .followerInfo(let epoch): visitor.visit(case: 1, epoch)
    case .leaderInfo(let epoch): visitor.visit(case: 2, epoch)
    case .ackEpoch(let epoch, let recency, let isFresh):
      visitor.visit(case: 3, epoch)
      visitor.visit(recency, isFresh)
    case .diff: visitor.visit(case: 4)
    case .trunc(let zxid): visitor.visit(case: 5, zxid)
    case .snap(let snapshot): visitor.visit(case: 6, snapshot)
    case .newLeader(let epoch): visitor.visit(case: 7, epoch)
    case .ackNewLeader(let epoch, let last):
      visitor.visit(case: 8, epoch)
      visitor.visit(last)
    case .upToDate(let zxid): visitor.visit(case: 9, zxid)
    case .proposal(let transaction): visitor.visit(case: 10, transaction)
    case .ack(let zxid): visitor.visit(case: 11, zxid)
    case .commit(let zxid): visitor.visit(case: 12, zxid)
    case .ping: visitor.visit(case: 13)
    }
  }

  var description: String {
    switch self {
    case .followerInfo(let epoch): "FOLLOWERINFO acceptedEpoch \(epoch)"
    case .leaderInfo(let epoch): "LEADERINFO epoch \(epoch)"
    case .ackEpoch(let epoch, let recency, let isFresh):
      "ACKEPOCH \(epoch)\(isFresh ? "" : " again"), \(recency.words.text)"
    case .diff: "DIFF"
    case .trunc(let zxid): "TRUNC to \(zxid)"
    case .snap(let snapshot): "SNAP up to \(snapshot.zxid)"
    case .newLeader(let epoch): "NEWLEADER \(epoch)"
    case .ackNewLeader(let epoch, let last): "ACK of NEWLEADER \(epoch), last zxid \(last)"
    case .upToDate(let zxid): "UPTODATE, committed \(zxid)"
    case .proposal(let transaction): "PROPOSAL \(transaction.zxid) \(transaction.proposal)"
    case .ack(let zxid): "ACK \(zxid)"
    case .commit(let zxid): "COMMIT \(zxid)"
    case .ping: "PING"
    }
  }
}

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
    func visit(_ number: UInt8, with field: some Visitable) {
      visitor.visit(case: number)
      visitor.visit(field)
    }
    switch self {
    case .followerInfo(let epoch): visit(1, with: epoch)
    case .leaderInfo(let epoch): visit(2, with: epoch)
    case .ackEpoch(let epoch, let recency, let isFresh):
      visit(3, with: epoch)
      visitor.visit(recency)
      visitor.visit(isFresh)
    case .diff: visitor.visit(case: 4)
    case .trunc(let zxid): visit(5, with: zxid)
    case .snap(let snapshot): visit(6, with: snapshot)
    case .newLeader(let epoch): visit(7, with: epoch)
    case .ackNewLeader(let epoch, let last):
      visit(8, with: epoch)
      visitor.visit(last)
    case .upToDate(let zxid): visit(9, with: zxid)
    case .proposal(let transaction): visit(10, with: transaction)
    case .ack(let zxid): visit(11, with: zxid)
    case .commit(let zxid): visit(12, with: zxid)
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

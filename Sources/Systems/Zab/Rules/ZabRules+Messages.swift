import Consensus
import Determinism
import ProtocolKit

/// What servers tell each other and their clients.
extension ZabRules {
  mutating func judge(_ message: ZabMessage, from node: NodeID, to recipient: NodeID)
    throws(InvariantViolation)
  {
    switch message {
    case .notification(let notification):
      if notification.isLooking { try judge(notification, from: node) }
    case .segment(let segment):
      // A retransmission says what was true when the packet was first sent.
      let sent = ghosts[node].sent[recipient]
      let known = sent?.port == segment.source ? sent?.count ?? 0 : 0
      let count = max(known, segment.first + segment.packets.count)
      ghosts[node].sent[recipient] = (segment.source, count)
      for packet in segment.packets.suffix(count - known) {
        try judge(packet, from: node, to: recipient)
      }
    case .reply(let reply): try order.reply(reply, from: node, to: recipient)
    case .reset, .request: break
    }
  }

  private mutating func judge(_ notification: ZabNotification, from node: NodeID)
    throws(InvariantViolation)
  {
    let (vote, round, own) = (notification.vote, notification.round, ghosts[node].written.recency)
    var floor = ZabVote(leader: node, recency: own)
    if let ballot = ghosts[node].ballot, ballot.round == round { floor = ballot.vote }
    ghosts[node].ballot = (round, vote)
    try keeper.require(
      .votes, that: (vote.recency, vote.leader) >= (floor.recency, floor.leader),
      otherwise: "a server voted for a less recent history than it knew of",
      detail: "\(node) prefers \(vote.words) to \(floor.words) in round \(round)")
    let owed = lineage.lastCommitted(before: own.epoch)
    try keeper.require(
      .epochHistory, counting: own.epoch > .zero, that: lineage.history(own.last, holds: owed),
      otherwise: "a server stands for election with an epoch whose history it lacks",
      detail: "\(node) stands with \(own.words), without the committed zxid \(owed)")
  }

  private mutating func judge(_ packet: ZabPacket, from node: NodeID, to leader: NodeID)
    throws(InvariantViolation)
  {
    let (disk, promised) = (ghosts[node].durable, ghosts[node].promised)
    switch packet {
    case .ackEpoch(let epoch, let recency, let isFresh):
      let isTrue = disk.accepted == epoch && disk.recency == recency
      try keeper.require(
        .epochPromise, that: isTrue && (isFresh ? epoch > promised : epoch >= promised),
        otherwise: "an ACKEPOCH was not on disk, or went back on an earlier one",
        detail: "\(node) sends \(packet) after one for epoch \(promised); on disk: \(disk.words)")
      ghosts[node].promised = epoch
      if isFresh { acceptances[epoch, default: []].append((node, leader)) }
    case .ackNewLeader(let epoch, let last):
      try judgeAcknowledgement(in: epoch, from: node, to: leader)
      let isLeaders =
        lineage.history(last, holds: lineage.branches[epoch]?.initial ?? .zero)
        && lineage.history(lineage.tip(of: epoch), holds: last)
      try keeper.require(
        .synchronized, that: isLeaders, otherwise: "a synchronized history is not the leader's",
        detail: "\(node) ends at zxid \(last); epoch \(epoch) ends at \(lineage.tip(of: epoch))")
      try keeper.require(
        .synchronized, that: disk.current == epoch && lineage.history(disk.last, holds: last),
        otherwise: "a follower acknowledged NEWLEADER before its fsync",
        detail: "\(node) acknowledges NEWLEADER \(epoch) at zxid \(last); on disk: \(disk.words)")
      lineage.branches[epoch]?.synchronized.insert(node)
    case .ack(let zxid):
      try judgeAcknowledgement(in: zxid.epoch, from: node, to: leader)
      try keeper.require(
        .durability, that: disk.current == zxid.epoch && lineage.history(disk.last, holds: zxid),
        otherwise: "a follower acknowledged a proposal before its fsync",
        detail: "\(node) acknowledges zxid \(zxid); on disk: \(disk.words)")
    case .followerInfo, .leaderInfo, .diff, .trunc, .snap, .newLeader, .upToDate, .proposal,
      .commit, .ping:
      break
    }
  }

  private mutating func judgeAcknowledgement(
    in epoch: ZabEpoch, from node: NodeID, to leader: NodeID
  )
    throws(InvariantViolation)
  {
    let promised = ghosts[node].promised
    try keeper.require(
      .epochPromise, that: epoch == promised && lineage.branches[epoch]?.leader == leader,
      otherwise: "a follower acknowledged outside the epoch that it has accepted",
      detail: "\(node) acknowledges to \(leader) in epoch \(epoch) after its ACKEPOCH \(promised)")
  }
}

import Consensus
import Determinism
import ProtocolKit

/// Recovery from message loss: replicas say where they are, and peers send what is missing.
extension Replica {
  mutating func sendStatus(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.status, after: configuration.statusInterval)
    let status = Message.Status(
      view: view, isActive: isActive, executed: executed, stable: stable.sequence)
    multicast(.status(status), &effects)
    let overdue = pending.prefix(configuration.maxBatchSize).filter(\.isOverdue).map(\.proposal)
    if isActive, !isLeading, !overdue.isEmpty { send(.relay(overdue), to: primary, &effects) }
    for place in pending.indices { pending[place].isOverdue = true }
  }

  mutating func retransmit(
    to peer: NodeID, at status: Message.Status, _ effects: inout Effects<Message>
  ) {
    if status.stable < stable.sequence { send(.state(stable), to: peer, &effects) }
    if status.view < view || status.view == view && !status.isActive {
      if let ownChange { send(.viewChange(ownChange), to: peer, &effects) }
      if let newView { send(.newView(newView), to: peer, &effects) }
    }
    var certificates: [Certificate] = []
    for (sequence, slot) in slots {
      if let checkpoint = slot.checkpoint, sequence > status.stable {
        send(.vote(key.sign(checkpoint.vote)), to: peer, &effects)
      }
      guard sequence > status.executed else { continue }
      if let certificate = slot.committed {
        certificates.append(certificate)
      } else if isActive, status.isActive, status.view == view {
        retransmitVotes(of: slot, to: peer, &effects)
      }
    }
    if !certificates.isEmpty { send(.committed(certificates), to: peer, &effects) }
  }

  /// A commit certificate holds in any view, so a replica that waits for a view change keeps up.
  mutating func receive(committed certificates: [Certificate], _ effects: inout Effects<Message>) {
    for certificate in certificates {
      let sequence = certificate.vote.sequence
      guard window.contains(sequence), slots[sequence]?.committed == nil else { continue }
      guard certificate.proves(.commit, quorum: configuration.orderingQuorum) else {
        return effects.mark("proof-rejected")
      }
      slots[sequence, default: Slot()].committed = certificate
    }
  }

  private mutating func retransmitVotes(
    of slot: Slot, to peer: NodeID, _ effects: inout Effects<Message>
  ) {
    guard let order = slot.accepted, order.vote.view == view else { return }
    send(isLeading ? .prePrepare(order) : .vote(key.sign(order.vote)), to: peer, &effects)
    guard slot.prepared?.vote == order.vote else { return }
    send(.vote(key.sign(order.vote.asCommit)), to: peer, &effects)
  }
}

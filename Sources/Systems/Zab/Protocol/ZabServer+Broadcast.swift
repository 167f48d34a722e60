import Consensus
import Determinism
import ProtocolKit

/// The broadcast phase: the leader proposes without waiting for earlier proposals to commit.
extension ZabServer {
  mutating func receive(
    _ request: Message.Request, from client: NodeID, _ effects: inout Effects<Message>
  ) {
    guard isLeading else {
      let hint = following?.phase == .broadcast ? vote.leader : nil
      let reply = Message.Reply(id: request.id, body: .notLeader(hint: hint))
      return effects.send(.reply(reply), to: client)
    }
    assert(currentEpoch == acceptedEpoch, "a leader has accepted no later epoch than its own")
    let last = history.last
    let zxid = Zxid(epoch: currentEpoch, counter: last.epoch == currentEpoch ? last.counter + 1 : 1)
    let transaction = ZabTransaction(zxid: zxid, proposal: Proposal(request, from: client))
    effects.note("\(id) proposes zxid \(zxid): \(transaction.proposal.words)")
    write(.transaction(transaction), &effects)
    promise(.ack(zxid), &effects)
    for node in followers(in: .sentHistory ... .synchronized) {
      send(.proposal(transaction), to: node)
    }
  }

  /// Commits what a quorum has on disk; the leader need not be among them.
  mutating func commitAcknowledged(_ effects: inout Effects<Message>) {
    guard let held = leadership?.acknowledged.values else { return }
    var zxid = lastCommitted
    for candidate in held
    where candidate > zxid && held.count(where: { $0 >= candidate }) >= majority {
      zxid = candidate
    }
    guard zxid > lastCommitted else { return }
    effects.note("\(id) commits up to zxid \(zxid)")
    deliver(through: zxid, &effects)
    for node in followers(in: .synchronized ... .synchronized) { send(.commit(zxid), to: node) }
  }

  /// Executes committed transactions; a leader answers the clients of those that it proposed.
  mutating func deliver(through zxid: Zxid, _ effects: inout Effects<Message>) {
    while store.position < history.end {
      let transaction = history[store.position + 1]
      guard transaction.zxid <= zxid else { return }
      let reply = store.execute(transaction.proposal)
      effects.observe(.delivered(transaction, position: store.position))
      guard isLeading, transaction.zxid.epoch == currentEpoch, let reply,
        let caller = transaction.proposal.caller
      else { continue }
      effects.send(.reply(reply), to: caller.client)
    }
  }
}

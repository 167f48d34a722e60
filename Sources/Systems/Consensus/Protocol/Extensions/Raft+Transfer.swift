import Determinism
import ProtocolKit

/// How a leader hands over: dissertation, section 3.10.
///
/// The target wins an ordinary election, so safety does not depend on a transfer; only leases do.
extension Raft {
  /// Takes no more commands, so that another voter can catch up and take over.
  mutating func transferLeadership(to target: NodeID, _ effects: inout Effects<Message>) {
    guard role.isLeader, target != id, tenure.transfer == nil, isActive(target, at: effects.now),
      seats?.voters.contains(target) ?? true
    else { return }
    effects.note("\(id) begins to transfer its leadership to \(target)")
    tenure.transfer = (target, effects.now + configuration.electionTimeout, false)
  }

  /// Sends TimeoutNow once the target has our whole log; gives up after an election timeout.
  mutating func advanceTransfer(_ effects: inout Effects<Message>) {
    guard let (target, deadline, isTold) = tenure.transfer else { return }
    guard effects.now < deadline else {
      effects.note("\(id) aborts the transfer of its leadership to \(target)")
      tenure.transfer = nil
      return
    }
    guard !isTold, role.leadership?.followers[target].matchIndex == log.lastIndex else { return }
    effects.mark("timeout-now-sent")
    effects.note("\(id), leader of term \(term), tells \(target) to start an election at once")
    tenure.transfer?.isTold = true
    tenure.hasSentTimeoutNow = true
    effects.send(.timeoutNow(term: term, addressee: generation(of: target)), to: target)
  }

  /// Obeys a TimeoutNow of our own term: an earlier leader cannot release voters from the lease of a later one.
  mutating func takeOver(
    from led: RaftTerm, as addressee: UInt16, _ effects: inout Effects<Message>
  ) {
    guard led == term, addressee == generation, mayCampaign else { return }
    startElection(isTransfer: true, &effects)
  }
}

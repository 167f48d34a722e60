import Consensus
import Determinism
import ProtocolKit
import Workloads

/// Normal-case operation: pre-prepare, prepare, commit and execution (section 4.2).
extension Replica {
  mutating func enqueue(_ proposal: Proposal) {
    guard let caller = proposal.caller, !requests.contains(caller),
      !pending.contains(where: { $0.proposal.caller == caller }), liar?.censors(caller) != true
    else { return }
    pending.append(Pending(proposal: proposal))
  }

  /// As primary, assigns sequence numbers to waiting requests while the pipeline has room.
  mutating func orderPending(_ effects: inout Effects<Message>) {
    while isLeading, pending.last?.isOrdered == false {
      let sequence = max(assigned, executed) + 1
      guard window.contains(sequence), sequence - executed <= configuration.maxBatchesInFlight
      else { return }
      assert(
        slots[sequence]?.accepted?.vote.view != view, "a primary assigns a number once in its view")
      let places = pending.indices.filter { !pending[$0].isOrdered }
        .prefix(configuration.maxBatchSize)
      for place in places { pending[place].isOrdered = true }
      let batch = RequestBatch(places.map { pending[$0].proposal })
      let order = key.prePrepare(batch, at: sequence, in: view)
      effects.note(
        "\(id), primary of view \(view), gives sequence \(order.vote.subject) to \(batch.words)")
      persist(.accepted(order), &effects)
      multicast(.prePrepare(order), &effects)
    }
  }

  /// Prepares one batch per view and number, and none where the NEW-VIEW message has settled the order.
  mutating func receive(prePrepare order: Certificate, _ effects: inout Effects<Message>) {
    let sequence = order.vote.sequence
    guard isActive, order.isPrePrepare(of: primary, in: view), window.contains(sequence),
      sequence > settled, slots[sequence]?.accepted?.vote.view != view
    else { return }
    persist(.accepted(order), &effects)
    multicast(.vote(key.sign(order.vote)), &effects)
    countVotes(at: sequence, &effects)
  }

  mutating func receive(_ vote: Signed<Vote>, _ effects: inout Effects<Message>) {
    let sequence = vote.content.sequence
    guard window.contains(sequence) else { return }
    slots[sequence, default: Slot()].add(vote)
    if vote.content.phase == .checkpoint {
      countCheckpointVotes(at: sequence, &effects)
    } else {
      countVotes(at: sequence, &effects)
    }
  }

  /// Takes the accepted batch to prepared and to committed, as far as the votes reach.
  ///
  /// Two quorums share a correct replica. So a view prepares one batch for a number, and a quorum of commits leaves
  /// a prepared certificate in every quorum of view changes.
  mutating func countVotes(at sequence: Int, _ effects: inout Effects<Message>) {
    guard let order = slots[sequence]?.accepted else { return }
    let (vote, quorum) = (order.vote, configuration.orderingQuorum)
    if isActive, vote.view == view, slots[existing: sequence].prepared?.vote != vote,
      let signatures = slots[existing: sequence].signatures(of: vote, quorum: quorum)
    {
      assert(
        slots[sequence]?.prepared?.vote.view != view,
        "a replica prepares one batch per view and number")
      let certificate = Certificate(vote: vote, batch: order.batch, signatures: signatures)
      effects.note("\(id) has prepared \(certificate.words)")
      persist(.prepared(certificate), &effects)
      multicast(.vote(key.sign(vote.asCommit)), &effects)
    }
    guard slots[existing: sequence].committed == nil,
      let signatures = slots[existing: sequence].signatures(of: vote.asCommit, quorum: quorum)
    else { return }
    slots[existing: sequence].committed = Certificate(
      vote: vote.asCommit, batch: order.batch, signatures: signatures)
  }

  /// A replica's own commit counts only when its prepared certificate would survive a power loss.
  mutating func countOwnCommits(_ effects: inout Effects<Message>) {
    for sequence in slots.keys {
      guard let position = slots[existing: sequence].commitWaitsFor, position <= gate.synced,
        let vote = slots[existing: sequence].prepared?.vote
      else { continue }
      slots[existing: sequence].commitWaitsFor = nil
      slots[existing: sequence].add(key.sign(vote.asCommit))
      countVotes(at: sequence, &effects)
    }
  }

  mutating func executeCommitted(_ effects: inout Effects<Message>) {
    while let certificate = slots[executed + 1]?.committed {
      executed += 1
      effects.note("\(id) executes \(certificate.words)")
      effects.observe(.executed(certificate))
      for proposal in certificate.batch.proposals { execute(proposal, &effects) }
      if isActive { failedViews = 0 }
      dropExecutedRequests(&effects)
      if executed.isMultiple(of: configuration.checkpointInterval) { takeCheckpoint(&effects) }
    }
  }

  /// Only progress of the oldest request restarts the timer, so a primary cannot starve one client.
  mutating func dropExecutedRequests(_ effects: inout Effects<Message>) {
    pending.removeAll { [requests] in $0.proposal.caller.map(requests.contains) ?? true }
    if isActive, timedRequest.map(requests.contains) ?? true { stopViewTimer(&effects) }
  }

  private mutating func execute(_ proposal: Proposal, _ effects: inout Effects<Message>) {
    guard let caller = proposal.caller, requests.insert(caller) else { return }
    let reply = store.execute(proposal)
    effects.observe(.delivered(proposal, position: store.position))
    guard let reply, liar?.withholdsReplies != true else { return }
    effects.send(.reply(reply), to: caller.client)
  }
}

extension Certificate {
  var words: Sentence {
    """
    sequence \(vote.subject) of view \(vote.view), \(batch.words), on the \(vote.phase)s of \
    \(Sentence.list(signatures.map(\.signer).sorted().map(\.description)))
    """
  }
}

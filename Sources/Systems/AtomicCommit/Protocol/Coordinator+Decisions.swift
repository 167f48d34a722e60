import Determinism
import ProtocolKit
import Workloads

/// How a coordinator decides, and who has to hear of it.
extension Coordinator {
  mutating func commit(_ transaction: TransactionID, _ effects: inout Effects<Message>) {
    guard let voted = open[transaction] else { return }
    var silent: [String] { voted.missing.map(\.participant.description) }
    effects.note(
      """
      \(id) decides to commit \(transaction): every participant voted \
      yes\(silent.isEmpty ? "" : ", and the pre-commit timed out at \(Sentence.list(silent))")
      """)
    let sent = effects.outboxPlaces.count
    commit(voted.commitment(as: transaction), &effects)
    let isSent = effects.outboxPlaces.count > sent
    effects.note(
      "\(id) sends the decision\(about: transaction) \(isSent ? "before" : "once") its commit record is durable"
    )
    tell(voted.asker, that: .done, &effects)
  }

  private mutating func commit(_ commitment: Commitment, _ effects: inout Effects<Message>) {
    write(.committed(commitment), &effects)
    open[commitment.transaction] = nil
    effects.mark("commit-decided")
    announce(.commit, on: commitment.transaction, to: commitment.participants, &effects)
  }

  mutating func abort(
    _ transaction: TransactionID, because reason: Sentence, _ effects: inout Effects<Message>
  ) {
    guard let waiting = open[transaction] else { return }
    open[transaction] = nil
    effects.mark("transaction-aborted")
    effects.observe(.aborted(transaction))
    effects.note("\(id) aborts \(transaction): " + reason)
    // The participants may presume it; the user may ask again and must hear the same.
    if !waiting.isRead { write(.answered(waiting.answer(false)), &effects) }
    announce(.abort, on: transaction, to: waiting.parts.map(\.participant), &effects)
    fail(waiting.asker, of: transaction, &effects)
  }

  /// Tells participants of a decision, again and again if they would presume the opposite.
  mutating func announce(
    _ decision: Decision, on transaction: TransactionID, to participants: [NodeID],
    _ effects: inout Effects<Message>
  ) {
    effects.cancelTimer(Timer(transaction))
    let isRecorded = log.state.decision(on: transaction) != nil
    if isRecorded, decision != configuration.presumption {
      awaited[transaction] = Announcement(decision: decision, participants: participants)
      return tellAgain(transaction, &effects)
    }
    if isRecorded { write(.settled(transaction), &effects) }
    tell(participants, of: decision, on: transaction, &effects)
  }

  mutating func tellAgain(_ transaction: TransactionID, _ effects: inout Effects<Message>) {
    guard let announcement = awaited[transaction] else { return }
    tell(announcement.participants, of: announcement.decision, on: transaction, &effects)
    effects.setTimer(Timer(transaction), after: configuration.resend)
  }

  private mutating func tell(
    _ participants: [NodeID], of decision: Decision, on transaction: TransactionID,
    _ effects: inout Effects<Message>
  ) {
    let word = Message.transaction(transaction, .decision(decision))
    for participant in participants {
      // An abort promises nothing: if it is forgotten, the transaction is aborted all the same.
      if decision == .abort {
        effects.send(word, to: participant)
      } else {
        promise(word, to: participant, &effects)
      }
    }
  }

  /// Notes that a participant has ended a transaction, and forgets it when no participant will ask any more.
  mutating func strike(
    _ participant: NodeID, off transaction: TransactionID, having decision: Decision,
    _ effects: inout Effects<Message>
  ) {
    if let waiting = open[transaction], waiting.isLone, decision == .commit {
      open[transaction] = nil
      effects.cancelTimer(Timer(transaction))
      return tell(waiting.asker, that: .done, &effects)
    }
    guard let others = awaited[transaction]?.participants.filter({ $0 != participant }) else {
      return
    }
    awaited[transaction]?.participants = others
    guard others.isEmpty || defects.contains(.forgottenEarly) else { return }
    effects.note(
      """
      \(id) forgets \(transaction) after the ack from \
      \(participant)\(others.isEmpty ? "" : ", with no ack from \(Sentence.list(others.map(\.description)))")
      """)
    awaited[transaction] = nil
    effects.cancelTimer(Timer(transaction))
    write(.settled(transaction), &effects)
  }

  /// Tells who is in doubt what became of a transaction: without a record of it, what is presumed.
  mutating func answer(
    _ participant: NodeID, about transaction: TransactionID, _ effects: inout Effects<Message>
  ) {
    let hasThreePhases = configuration.variant == .threePhase
    guard open[transaction] == nil else {
      // Where participants can go on without a coordinator, they must know that there is one.
      if hasThreePhases { effects.send(.transaction(transaction, .underWay), to: participant) }
      return
    }
    if hasThreePhases, log.state.collecting[transaction] != nil { return }
    let recorded = log.state.decision(on: transaction)
    let decision = recorded ?? configuration.presumption
    effects.note(
      """
      \(id) tells \(participant) that \(transaction) was \
      \(decision)\(recorded == nil ? ": it has no record of it, and presumes \(decision.rawValue)" : "")
      """)
    // A leader that was replaced knows of no later commitment. The group takes a record from no such one.
    if configuration.variant == .consensus, recorded == nil {
      write(.settled(transaction), &effects)
    }
    promise(.transaction(transaction, .decision(decision)), to: participant, &effects)
  }
}

/// What was under way when the coordinator died.
extension Coordinator {
  /// Sees to the end of a transaction on which participants may have voted in an earlier life.
  ///
  /// With two phases no participant can have committed it, so it is aborted. With three the participants may
  /// have done either, and the coordinator has to ask.
  mutating func takeUp(_ commitment: Commitment, _ effects: inout Effects<Message>) {
    let transaction = commitment.transaction
    guard configuration.variant == .threePhase else {
      return announce(.abort, on: transaction, to: commitment.participants, &effects)
    }
    for participant in commitment.participants {
      effects.send(.transaction(transaction, .inquiry), to: participant)
    }
    effects.setTimer(Timer(transaction), after: configuration.resend)
  }

  /// Learns from a participant how a transaction ended while the coordinator was away.
  mutating func learn(
    _ decision: Decision, on transaction: TransactionID, from participant: NodeID,
    _ effects: inout Effects<Message>
  ) {
    guard open[transaction] == nil, let commitment = log.state.collecting[transaction] else {
      return
    }
    effects.note("\(id) learns from \(participant) that \(transaction) was \(decision)")
    if decision == .commit { return commit(commitment, &effects) }
    write(
      .answered(
        Answer(
          user: commitment.answer.user, sequence: commitment.answer.sequence, isDone: false)),
      &effects)
    announce(.abort, on: transaction, to: commitment.participants, &effects)
  }
}

import Determinism
import ProtocolKit

/// What a participant has found out about a transaction in doubt.
struct Inquiry: Sendable {
  /// Since when it asks.
  let since: LocalTime
  /// Whether it has started again since it voted.
  var wasAway = false
  /// How often it has asked since the coordinator was last heard.
  var unanswered = 0
  /// What others said in this round who do not know either.
  var others = SortedMap<NodeID, Standing>()

  mutating func hearCoordinator() { unanswered = 0 }

  /// Begins another round of questions.
  mutating func askAgain() {
    unanswered += 1
    others = SortedMap()
  }
}

/// Doubt: a participant has voted yes, and may neither commit nor abort before it knows the end.
extension Participant {
  /// Asks everybody who may know what became of a transaction.
  mutating func inquire(about prepared: Prepared, _ effects: inout Effects<Message>) {
    let transaction = prepared.transaction
    effects.mark("in-doubt")
    // Told once: it asks again and again, and nothing has changed since.
    if inquiries[transaction]?.unanswered ?? 0 == 0 {
      effects.note(
        "\(id) is in doubt about \(transaction), and asks \(prepared.coordinator) for the decision")
    }
    var inquiry = inquiries[transaction] ?? Inquiry(since: effects.now)
    report(on: prepared, knowing: inquiry, &effects)
    if guess(about: transaction, after: effects.now - inquiry.since, &effects) { return }
    if configuration.variant == .threePhase, terminate(prepared, knowing: inquiry, &effects) {
      return
    }
    inquiry.askAgain()
    inquiries[transaction] = inquiry
    let peers = prepared.voters.filter { $0 != id }
    let asked =
      configuration.deciders(of: prepared.coordinator)
      + (configuration.termination == .cooperative ? peers : [])
    for node in asked { effects.send(.transaction(transaction, .inquiry), to: node) }
    effects.setTimer(Timer(transaction), after: configuration.inquiry)
  }

  /// Tells who waits for the locks of a transaction in doubt.
  private func report(
    on prepared: Prepared, knowing inquiry: Inquiry, _ effects: inout Effects<Message>
  ) {
    let span = effects.now - inquiry.since
    let waiting = active.filter {
      !$0.value.isWorking && $0.value.work.conflicts(with: prepared.locked)
    }.map(\.key)
    guard !waiting.isEmpty else { return }
    effects.mark("blocked")
    if span == .zero {
      effects.note(
        """
        \(Sentence.list(waiting.map(\.description))) cannot get locks at \(id) while \
        \(prepared.transaction) is in doubt
        """)
    }
    // No protocol lets those go on alone who were away.
    guard !inquiry.wasAway else { return }
    effects.observe(.blocked(waiting, by: prepared.transaction, for: span))
  }

  /// Tells somebody in doubt what it knows; if it has not voted yet, it sees to an abort.
  mutating func help(
    _ other: NodeID, with transaction: TransactionID, _ effects: inout Effects<Message>
  ) {
    if let prepared = log.state.inDoubt[transaction] {
      guard configuration.variant == .threePhase else { return }
      let standing = Standing(
        isReady: prepared.isReady, wasAway: inquiries[transaction]?.wasAway ?? false)
      return log.promise(.transaction(transaction, .inDoubt(standing)), to: other, &effects)
    }
    guard let decision = log.state.ended[transaction] ?? refuse(transaction, &effects) else {
      return
    }
    effects.mark("peer-helped")
    effects.note("\(id) tells \(other) that \(transaction) is \(decision)")
    log.promise(.transaction(transaction, .decision(decision)), to: other, &effects)
  }

  /// Makes sure that it will never vote yes; nil if it may have done so long ago.
  private mutating func refuse(
    _ transaction: TransactionID, _ effects: inout Effects<Message>
  ) -> Decision? {
    guard log.state.remembers(transaction) else { return nil }
    drop(transaction, &effects)
    proveLeadership(&effects)
    return .abort
  }
}

/// Three phases: how participants find an end without the coordinator.
///
/// Skeen, *Nonblocking Commit Protocols* (1981), and Bernstein, Hadzilacos and Goodman, section 7.5. Who is
/// silent has crashed: that holds only if no message takes longer than half of `inquiry`, and no node pauses.
extension Participant {
  /// Ends a transaction by what the others have told; returns whether it has ended.
  ///
  /// In the first round the coordinator turns out to be silent. By the second nothing that it had sent
  /// is under way any more, and what the others say then is the last word.
  private mutating func terminate(
    _ prepared: Prepared, knowing inquiry: Inquiry, _ effects: inout Effects<Message>
  ) -> Bool {
    let others = prepared.voters.filter { $0 != id }
    let isComplete = others.allSatisfy { inquiry.others[$0] != nil }
    guard inquiry.unanswered >= 2, isComplete || !inquiry.wasAway else { return false }
    // Who was away may have missed a decision, unless everybody is here and knows of none.
    let standings = inquiry.others.filter { isComplete || !$0.value.wasAway }
    // The first of them leads the others: two at a time might see different things.
    guard standings.allSatisfy({ $0.key > id }) else { return false }
    guard prepared.isReady || standings.contains(where: \.value.isReady) else {
      conclude(.abort, on: prepared, &effects)
      return true
    }
    let unready = standings.filter { !$0.value.isReady }.map(\.key)
    guard !unready.isEmpty || !prepared.isReady else {
      conclude(.commit, on: prepared, &effects)
      return true
    }
    // Should it die now, the next leader must not find everybody free to abort.
    getReady(for: prepared, &effects)
    for node in unready {
      effects.send(.transaction(prepared.transaction, .precommit), to: node)
    }
    return false
  }

  private mutating func conclude(
    _ decision: Decision, on prepared: Prepared, _ effects: inout Effects<Message>
  ) {
    let transaction = prepared.transaction
    effects.mark("ended-without-coordinator")
    effects.note(
      """
      \(id) runs the termination protocol without \(prepared.coordinator), and decides to \
      \(decision.rawValue) \(transaction): \
      \(decision == .commit ? "every" : "no") participant that it counts is pre-committed
      """)
    end(transaction, by: decision, &effects)
    for node in prepared.voters where node != id {
      log.promise(.transaction(transaction, .decision(decision)), to: node, &effects)
    }
  }
}

/// Heuristic decisions: somebody ends a transaction in doubt without knowing.
extension Participant {
  /// Lets an operator lose patience; returns whether that ended the transaction.
  private mutating func guess(
    about transaction: TransactionID, after span: Nanoseconds, _ effects: inout Effects<Message>
  ) -> Bool {
    guard let heuristic = configuration.heuristic, span >= heuristic.after else { return false }
    effects.mark("heuristic-decision")
    effects.note(
      "\(id) makes a heuristic decision to \(heuristic.decision.rawValue) \(transaction) after \(span) in doubt"
    )
    end(transaction, by: heuristic.decision, &effects)
    return true
  }

  /// Reports that a transaction was ended by hand, and otherwise than decided.
  func reportDamage(
    to transaction: TransactionID, decided decision: Decision, _ effects: inout Effects<Message>
  ) {
    guard configuration.heuristic != nil, let guessed = log.state.ended[transaction],
      guessed != decision
    else { return }
    effects.mark("heuristic-damage")
    effects.note(
      "\(id) reports heuristic damage: \(transaction) was \(decision), but it has \(guessed) it")
  }
}

extension Prepared {
  /// The accounts that it changes, in words.
  var accounts: String { Sentence.list(changes.map { "k\($0.account)" }) }
}

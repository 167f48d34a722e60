import Determinism
import ProtocolKit
import Workloads

/// What a coordinator asks for, phase by phase.
extension Coordinator {
  /// Asks everybody whose answer is missing.
  ///
  /// Where that is written down, no participant may vote before it is on the disk who was asked.
  mutating func ask(about transaction: TransactionID, _ effects: inout Effects<Message>) {
    guard let waiting = open[transaction] else { return }
    for part in waiting.parts where waiting.isMissing(part) {
      let question = Message.transaction(
        transaction, question(to: part, in: waiting, of: transaction))
      if waiting.phase == .votes, log.state.collecting[transaction] != nil {
        promise(question, to: part.participant, &effects)
      } else {
        effects.send(question, to: part.participant)
      }
    }
    effects.setTimer(Timer(transaction), after: configuration.resend)
  }

  private func question(
    to part: OpenTransaction.Part, in waiting: OpenTransaction, of transaction: TransactionID
  ) -> CommitWord {
    guard let branch = part.branch else { return .work(part.work) }
    if waiting.phase == .readiness { return .precommit }
    return waiting.isLone
      ? .commitAlone(branch, waiting.answer(true))
      : .prepare(branch, voters: waiting.commitment(as: transaction).participants)
  }

  /// Asks again, or goes on without those who are silent.
  mutating func insist(
    on transaction: TransactionID, as waiting: OpenTransaction, _ effects: inout Effects<Message>
  ) {
    // A lone participant decides, so no other node knows whether it has.
    guard effects.now - waiting.since > configuration.patience, !waiting.isLone else {
      return ask(about: transaction, &effects)
    }
    if waiting.phase == .readiness {
      // A participant that is silent has crashed, and will ask. One at least must know that all voted yes.
      return waiting.isReady
        ? commit(transaction, &effects) : ask(about: transaction, &effects)
    }
    let missing = waiting.missing.map(\.participant.description)
    abort(
      transaction,
      because: "no reply from \(Sentence.list(missing)) within \(configuration.patience)", &effects)
  }

  mutating func hear(
    _ word: CommitWord, about transaction: TransactionID, from sender: NodeID,
    _ effects: inout Effects<Message>
  ) {
    switch word {
    case .worked(let branch, let balances):
      take(.work, of: sender, in: transaction, &effects) {
        ($0.branch, $0.balances) = (branch, balances)
      }
    case .vote(.no):
      guard open[transaction]?.phase == .votes else { return }
      abort(transaction, because: "\(sender) voted no", &effects)
    case .vote(let vote):
      if vote == .yes { effects.mark("vote-counted") }
      take(.votes, of: sender, in: transaction, &effects) { $0.vote = vote }
    case .ready: take(.readiness, of: sender, in: transaction, &effects) { $0.isReady = true }
    case .wounded:
      // A lone participant says so when it is asked to commit.
      guard open[transaction]?.isLone == false else { return }
      abort(transaction, because: "an older transaction wounded it at \(sender)", &effects)
    case .acknowledgement(let decision):
      strike(sender, off: transaction, having: decision, &effects)
    case .inquiry: answer(sender, about: transaction, &effects)
    case .idle(let branch):
      guard open[transaction] == nil else { return }
      effects.send(.transaction(transaction, .release(branch)), to: sender)
    case .decision(let decision): learn(decision, on: transaction, from: sender, &effects)
    case .work, .prepare, .commitAlone, .precommit, .release, .underWay, .inDoubt:
      break  // only participants get those
    }
  }

  /// Notes an answer, and goes on to the next phase when it was the last.
  private mutating func take(
    _ phase: OpenTransaction.Phase, of sender: NodeID, in transaction: TransactionID,
    _ effects: inout Effects<Message>, noting change: (inout OpenTransaction.Part) -> Void
  ) {
    guard open[transaction]?.note(phase, of: sender, by: change) ?? false,
      let waiting = open[transaction], waiting.isAnswered
    else { return }
    switch phase {
    case .work: askForVotes(on: transaction, as: waiting, &effects)
    case .votes where waiting.isRead: finishReading(transaction, as: waiting, &effects)
    case .votes where configuration.variant == .threePhase:
      effects.note("\(id) has all yes votes for \(transaction), and sends pre-commit")
      open[transaction]?.begin(.readiness, at: effects.now)
      ask(about: transaction, &effects)
    case .votes, .readiness: commit(transaction, &effects)
    }
  }

  private mutating func askForVotes(
    on transaction: TransactionID, as waiting: OpenTransaction, _ effects: inout Effects<Message>
  ) {
    effects.mark("votes-requested")
    open[transaction]?.begin(.votes, at: effects.now)
    if configuration.isCollecting, !waiting.isRead, !waiting.isLone,
      !defects.contains(.collectingNotLogged)
    {
      write(.collecting(waiting.commitment(as: transaction)), &effects)
    }
    if !waiting.isRead, !waiting.isLone { effects.note(preparing(transaction, as: waiting)) }
    ask(about: transaction, &effects)
  }

  private func preparing(_ transaction: TransactionID, as waiting: OpenTransaction) -> Sentence {
    let participants = Sentence.list(waiting.parts.map(\.participant.description))
    let note: Sentence = "\(id) sends prepare for \(transaction) to \(participants)"
    guard configuration.isCollecting else { return note }
    return
      "\(note), and logs \(log.state.collecting[transaction] == nil ? "no" : "a") collecting record"
  }

  private mutating func finishReading(
    _ transaction: TransactionID, as waiting: OpenTransaction, _ effects: inout Effects<Message>
  ) {
    open[transaction] = nil
    effects.cancelTimer(Timer(transaction))
    tell(waiting.asker, that: .contents(waiting.contents), &effects)
  }
}

import Determinism
import ProtocolKit
import StorageEngines

/// Exactly-once execution of statements over a network that loses, repeats and reorders them.
extension Server {
  mutating func handle(
    _ request: StatementRequest, _ effects: inout Effects<Message>
  ) throws(StorageFailure) {
    let (id, session) = (request.transaction, sessions[request.transaction.client])
    guard id >= session?.transaction ?? id else { return }
    if id == session?.transaction, let outcome = session?.outcome {
      let isForgotten = request.epoch != epoch && defects.contains(.forgetsCommitsOnRetry)
      return repeatOutcome(
        isForgotten ? .aborted(.connectionLost) : outcome, for: request, &effects)
    }
    // A late duplicate of the first statement can begin the same transaction after a restart.
    let next = id == session?.transaction ? transactions[existing: id].request.index + 1 : 0
    guard request.index == 0 || request.epoch == epoch && request.index <= next else {
      return repeatOutcome(.aborted(.connectionLost), for: request, &effects)
    }
    if id == session?.transaction {
      guard request.index >= next - 1 else { return }
      if request.index < next {
        if let answer = transactions[existing: id].answer {
          effects.send(.answer(answer), to: id.client)
        }
        return
      }
    } else {
      begin(request, after: session, &effects)
    }
    try admit(request, &effects)
  }

  private mutating func begin(
    _ request: StatementRequest, after session: Session?, _ effects: inout Effects<Message>
  ) {
    let id = request.transaction
    precondition(isLeading || request.isReadOnly, "a replica serves only read-only transactions")
    if let previous = session?.transaction,
      transactions[previous]?.isCommitting == false
    {
      abort(previous, for: .abandoned, &effects)
    }
    sessions[id.client] = Session(transaction: id)
    transactions[id] = Transaction(
      isReadOnly: request.isReadOnly, request: request, idleSince: effects.now)
  }

  private mutating func admit(
    _ request: StatementRequest, _ effects: inout Effects<Message>
  ) throws(StorageFailure) {
    let id = request.transaction
    transactions[existing: id].request = request
    transactions[existing: id].answer = nil
    effects.observe(.admitted(request))
    guard options.backendDelay > .zero else { return try execute(id, &effects) }
    // Failing early only saves work: `execute` checks again, atomically with the statement.
    if let reason = obstacle(to: id, &effects) { return abort(id, for: reason, &effects) }
    effects.setTimer(Timer.execute(id.client), between: .zero, and: options.backendDelay)
  }

  /// Runs the statement of a backend that was descheduled.
  mutating func resume(_ client: NodeID, _ effects: inout Effects<Message>) throws(StorageFailure) {
    guard let session = sessions[client], session.outcome == nil else { return }
    try execute(session.transaction, isResumed: true, &effects)
  }

  private func repeatOutcome(
    _ outcome: StatementResult, for request: StatementRequest, _ effects: inout Effects<Message>
  ) {
    if case .committed = outcome, request.statement != .commit { return }
    if request.statement == .commit {
      effects.mark("commit-retried")
      effects.note("answers the retried commit of \(request.transaction): \(outcome.sentence)")
    }
    effects.send(.answer(answer(request, with: outcome)), to: request.transaction.client)
  }

  @inline(__always)
  func answer(
    _ request: StatementRequest, with result: StatementResult, at snapshot: Snapshot = Snapshot()
  ) -> StatementAnswer {
    StatementAnswer(
      transaction: request.transaction, index: request.index, epoch: epoch, snapshot: snapshot,
      result: result)
  }

  mutating func abort(
    _ id: TransactionID, for reason: AbortReason, _ effects: inout Effects<Message>
  ) {
    switch reason {
    case .writeConflict: effects.mark("write-conflict")
    case .serializationFailure: effects.mark("serialization-failure")
    case .validationFailure: effects.mark("validation-failure")
    case .deadlock: effects.mark("deadlock-detected")
    case .snapshotTooOld: effects.mark("snapshot-too-old")
    case .idleTimeout: effects.mark("idle-timeout")
    case .rollback, .rowTooLarge, .connectionLost, .abandoned: break
    }
    effects.note("aborts \(id): \(reason.text)")
    conflicts.forget(id)
    effects.observe(.ended(id, reason))
    end(id, as: .aborted(reason), &effects)
  }

  /// Releases the locks of a transaction, and answers its statement if one is waiting.
  mutating func end(
    _ id: TransactionID, as outcome: StatementResult, _ effects: inout Effects<Message>
  ) {
    guard let transaction = transactions[id] else { preconditionFailure("\(id) ends once") }
    transactions[id] = nil
    locks.release(id)
    if sessions[id.client]?.transaction == id { sessions[existing: id.client].outcome = outcome }
    guard transaction.answer == nil else { return }
    effects.send(.answer(answer(transaction.request, with: outcome)), to: id.client)
  }
}

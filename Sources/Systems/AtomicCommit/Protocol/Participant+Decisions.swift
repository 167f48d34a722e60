import Determinism
import ProtocolKit
import Workloads

/// The second phase, and the third.
extension Participant {
  /// Writes down that everybody voted yes, so that no participant that hears of it aborts.
  mutating func getReady(for prepared: Prepared, _ effects: inout Effects<Message>) {
    let transaction = prepared.transaction
    guard !prepared.isReady else { return }
    log.write(.ready(transaction), &effects)
    effects.mark("ready")
    effects.note("\(id) pre-commits \(transaction)")
    effects.setTimer(Timer(transaction), after: configuration.inquiry)
  }

  mutating func obey(
    _ decision: Decision, on transaction: TransactionID, from sender: NodeID,
    _ effects: inout Effects<Message>
  ) {
    var coordinator = sender
    if let prepared = log.state.inDoubt[transaction] {
      if !configuration.coordinators.nodes.contains(sender) { coordinator = prepared.coordinator }
      end(transaction, by: decision, &effects)
    } else {
      drop(transaction, &effects)
      reportDamage(to: transaction, decided: decision, &effects)
      // A leader that knows nothing of a commitment may have been replaced before its group voted on it.
      if decision != configuration.presumption { proveLeadership(&effects) }
    }
    guard decision != configuration.presumption else { return }
    log.promise(.transaction(transaction, .acknowledgement(decision)), to: coordinator, &effects)
  }

  /// Carries out a decision about a transaction in doubt, and releases its locks.
  mutating func end(
    _ transaction: TransactionID, by decision: Decision, _ effects: inout Effects<Message>
  ) {
    if log.state.inDoubt[transaction] != nil { effects.mark("ended") }
    log.write(.ended(transaction, decision), &effects)
    finish(transaction, by: decision, &effects)
  }

  /// Forgets what it waited for, now that it is written how a transaction ended.
  mutating func finish(
    _ transaction: TransactionID, by decision: Decision, _ effects: inout Effects<Message>
  ) {
    inquiries[transaction] = nil
    locksChanged = true
    effects.cancelTimer(Timer(transaction))
    effects.note("\(name) \(decision == .commit ? "commits" : "aborts") \(transaction)")
  }

  /// Lets what is promised next wait for the group, where there is one.
  ///
  /// A leader that was replaced shows old balances, and does not know on what the group has voted since. The group
  /// takes a record from no such one.
  mutating func proveLeadership(_ effects: inout Effects<Message>) {
    if !configuration.groups.isEmpty { log.write(.life(log.state.life), &effects) }
  }

  /// Ends a branch that it has not voted on.
  mutating func drop(_ transaction: TransactionID, _ effects: inout Effects<Message>) {
    guard active[transaction] != nil else { return }
    active[transaction] = nil
    locksChanged = true
    effects.cancelTimer(Timer(transaction))
  }
}

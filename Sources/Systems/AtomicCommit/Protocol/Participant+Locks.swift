import Determinism
import ProtocolKit

/// The part of a transaction that a participant has not voted on.
struct ActiveBranch: Sendable {
  let id: BranchID
  let coordinator: NodeID
  let work: Work
  /// Whether it has its locks; until then it waits for them.
  var isWorking = false
  /// Whether it was told that others are before it.
  var hasWaited = false
  /// The versions that it read when it got its locks, where their writers are known.
  var versions: [AccountVersion] = []
}

/// Strict two-phase locking: a transaction has all locks of its branch or none, and keeps them to the end.
extension Participant {
  /// What the transactions have locked that are at work or in doubt.
  var locked: [(transaction: TransactionID, work: Work)] {
    var locked: [(transaction: TransactionID, work: Work)] = []
    for prepared in log.state.inDoubt.values {
      locked.append((prepared.transaction, prepared.locked))
    }
    for place in active.keys.indices where active.values[place].isWorking {
      locked.append((active.keys[place], active.values[place].work))
    }
    return locked
  }

  /// Gives locks to the transactions that wait and can have them now, oldest first.
  mutating func letOthersWork(_ effects: inout Effects<Message>) {
    while locksChanged {
      locksChanged = false
      for transaction in active.keys { tryToWork(transaction, &effects) }
    }
  }

  private mutating func tryToWork(
    _ transaction: TransactionID, _ effects: inout Effects<Message>
  ) {
    guard active.contains(key: transaction), !active[existing: transaction].isWorking else {
      return
    }
    var branch: ActiveBranch = active[existing: transaction]
    var holders = holders(of: branch.work)
    if defects.contains(.earlyRelease) { holders.removeAll { log.state.inDoubt[$0] != nil } }
    if defects.contains(.locksNotRebuilt) {
      holders.removeAll { inquiries[$0]?.wasAway ?? false }
    }
    if configuration.deadlocks == .woundWait {
      for younger in holders where younger > transaction && active[younger] != nil {
        wound(younger, for: transaction, &effects)
        holders.removeAll { $0 == younger }
      }
    }
    if let holder = holders.first {
      if !branch.hasWaited { tell(of: transaction, waitingFor: holder, &effects) }
      active[existing: transaction].hasWaited = true
      return
    }
    effects.note(granting(branch.work, to: transaction))
    branch.isWorking = true
    for account in branch.work.reads {
      guard let writer = log.state.writers[account] else { continue }
      branch.versions.append(AccountVersion(account: account, writer: writer))
    }
    active[existing: transaction] = branch
    report(branch, of: transaction, &effects)
  }

  /// Locks that are about to be granted, and the transactions that have touched the same accounts.
  private func granting(_ work: Work, to transaction: TransactionID) -> Sentence {
    holders(of: work).reduce("\(id) grants \(transaction) its locks on \(work.accounts)") {
      """
      \($0); \($1) has touched the same account, and is \
      \(log.state.inDoubt[$1] == nil ? "active" : "prepared")
      """
    }
  }

  /// Who has locked something that this work needs, those in doubt first.
  private func holders(of work: Work) -> [TransactionID] {
    var holders: [TransactionID] = []
    for prepared in log.state.inDoubt.values where prepared.locked.conflicts(with: work) {
      holders.append(prepared.transaction)
    }
    for place in active.keys.indices
    where active.values[place].isWorking && active.values[place].work.conflicts(with: work) {
      holders.append(active.keys[place])
    }
    return holders
  }

  /// Ends a younger transaction that has not voted, so that no circle of waiting can close.
  ///
  /// Rosenkrantz, Stearns and Lewis, *System Level Concurrency Control for Distributed Database Systems* (1978).
  private mutating func wound(
    _ younger: TransactionID, for older: TransactionID, _ effects: inout Effects<Message>
  ) {
    guard let branch = active[younger] else { return }
    effects.mark("wounded")
    effects.observe(.gaveWay(younger, to: older))
    effects.note("the older \(older) wounds \(younger) at \(id)")
    drop(younger, &effects)
    effects.send(.transaction(younger, .wounded), to: branch.coordinator)
  }

  private func tell(
    of transaction: TransactionID, waitingFor holder: TransactionID,
    _ effects: inout Effects<Message>
  ) {
    effects.mark("lock-awaited")
    let isInDoubt = log.state.inDoubt[holder] != nil
    effects.note(
      "\(transaction) waits at \(id) for the locks of \(holder), which is \(isInDoubt ? "prepared" : "active")"
    )
  }
}

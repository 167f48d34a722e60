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
    let inDoubt = log.state.inDoubt.values.map { ($0.transaction, $0.locked) }
    return inDoubt + active.filter { $0.value.isWorking }.map { ($0.key, $0.value.work) }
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
    guard let branch = active[transaction], !branch.isWorking else { return }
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
      active[transaction]?.hasWaited = true
      return
    }
    effects.note(granting(branch.work, to: transaction))
    active[transaction]?.isWorking = true
    let writers = log.state.writers
    active[transaction]?.versions = branch.work.reads.compactMap { account in
      writers[account].map { AccountVersion(account: account, writer: $0) }
    }
    if let branch = active[transaction] { report(branch, of: transaction, &effects) }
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
    for (transaction, prepared) in log.state.inDoubt where prepared.locked.conflicts(with: work) {
      holders.append(transaction)
    }
    for (transaction, branch) in active
    where branch.isWorking && branch.work.conflicts(with: work) {
      holders.append(transaction)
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

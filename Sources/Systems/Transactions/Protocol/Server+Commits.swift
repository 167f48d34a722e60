import Determinism
import ProtocolKit
import StorageEngines

/// From the commit record to visibility, and the removal of what no transaction needs any more.
extension Server {
  mutating func commit(_ id: TransactionID, _ effects: inout Effects<Message>)
    throws(StorageFailure)
  {
    let writes = Array(transactions[existing: id].writes.values)
    // Without concurrency control the writes are logged already, and the commit waits for them.
    guard !writes.isEmpty || concurrency == .none else {
      effects.note("\(self.id) commits \(id), which wrote nothing")
      settleConflicts(of: id, at: nil, &effects)
      effects.observe(.ended(id, nil))
      return end(id, as: .committed(csn: 0), &effects)
    }
    let record = CommitRecord(csn: lastCommit + 1, writes: writes)
    let session = CatalogRow.session(id, csn: record.csn).row
    let ticket = try log(record, by: id, with: [session], &effects)
    transactions[existing: id].isCommitting = true
    pending.append(PendingCommit(transaction: id, csn: record.csn, ticket: ticket))
    sender.add(record, ticket: ticket)
    if concurrency == .none { visible = Snapshot(csn: record.csn) }
    effects.mark("commit-logged")
    effects.note(
      "\(self.id) logs \(id) as commit \(Subject.commit(record.csn)): \(writes.sentence)")
    effects.observe(.logged(id, csn: record.csn, until: storage.position(of: ticket)))
    settleConflicts(of: id, at: record.csn, &effects)
  }

  private mutating func settleConflicts(
    of id: TransactionID, at csn: UInt64?, _ effects: inout Effects<Message>
  ) {
    guard concurrency == .ssi else { return }
    for structure in conflicts.commit(id, at: csn) { doom(structure, &effects) }
    if defects.contains(.forgetsCommittedReaders) { conflicts.unlock(id) }
    conflicts.forgetCommitted(visible: visible.horizon)
  }

  /// Streams the commits that have become durable, and wakes their backends.
  mutating func flushed(_ effects: inout Effects<Message>) {
    let records = sender.flush(through: storage.durable, retaining: options.retainedCommits)
    if !records.isEmpty {
      for replica in configuration.replicas { effects.send(.wal(records), to: replica) }
    }
    while let place = pending.firstIndex(where: { !$0.isFlushed && $0.ticket <= storage.durable }) {
      pending[place].isFlushed = true
      let client = pending[place].transaction.client
      if options.backendDelay > .zero {
        effects.setTimer(Timer.publish(client), between: .zero, and: options.backendDelay)
      } else {
        publishFlushed(of: client, &effects)
      }
    }
  }

  /// A backend publishes all earlier commits with its own, so that visibility follows log order.
  mutating func publishFlushed(of client: NodeID, _ effects: inout Effects<Message>) {
    let isOwn = { (commit: PendingCommit) in commit.isFlushed && commit.transaction.client == client
    }
    guard let last = pending.last(where: isOwn)?.csn else { return }
    for commit in pending where commit.csn <= last {
      if !isOwn(commit), defects.contains(.publishesOutOfOrder) { continue }
      pending.removeAll { $0.csn == commit.csn }
      visible.add(commit.csn)
      let id = commit.transaction
      effects.note(
        "\(self.id) makes commit \(Subject.commit(commit.csn)) of \(id) visible: the snapshot is \(visible.text)"
      )
      effects.observe(.ended(id, nil))
      end(id, as: .committed(csn: commit.csn), &effects)
    }
  }

  mutating func vacuum(_ effects: inout Effects<Message>) {
    effects.setTimer(Timer.vacuum, after: options.vacuumInterval)
    // A base backup reads at the last flush, which is behind only without concurrency control.
    var horizon = isLeading ? min(visible.horizon, sender.flushed) : visible.horizon
    for (id, transaction) in transactions {
      if transaction.answer != nil, effects.now - transaction.idleSince >= options.idleTimeout {
        abort(id, for: .idleTimeout, &effects)
      } else if let (view, takenAt) = transaction.snapshot {
        let threshold = options.oldSnapshotThreshold
        if threshold == .zero || effects.now - takenAt < threshold {
          horizon = min(horizon, view.horizon)
        }
      }
    }
    if versions.vacuum(through: horizon) { effects.mark("versions-vacuumed") }
    for (other, transaction) in transactions {
      guard let own = transaction.snapshot?.view.horizon, own < horizon else { continue }
      effects.note("\(id) vacuums up to commit \(horizon), past the snapshot \(own) of \(other)")
    }
    conflicts.forgetCommitted(visible: visible.horizon)
    effects.observe(.vacuumed)
    if !isLeading { effects.send(.fetch(after: lastCommit), to: configuration.primary) }
  }
}

extension Subject {
  static func commit(_ csn: UInt64) -> Subject { Subject("commit", name: csn) }
}

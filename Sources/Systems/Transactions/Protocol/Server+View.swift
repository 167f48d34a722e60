import Determinism
import ProtocolKit
import StorageEngines

extension Server: StateViewProvider {
  /// Open transactions with their locks, as `pg_stat_activity` and `pg_locks` show them, and version chains.
  var stateView: StateView {
    var facts: [StateView.Fact] = [
      ("concurrency", concurrency.rawValue), ("last commit", "\(lastCommit)"),
      ("visible", visible.text), ("vacuum horizon", "\(versions.vacuumHorizon)"),
    ]
    facts += storage.engine?.stateView.facts ?? []
    facts += transactions.map { ("\($0.key)", activity(of: $0.key, in: $0.value)) }
    let rows = versions.chains.map { key, chain -> StateView.Fact in
      let texts = chain.map { "\($0.value?.description ?? "deleted") @\($0.csn)" }
      return ("key \(key)", texts.joined(separator: ", "))
    }
    return StateView(role: isLeading ? "primary" : "replica", facts: facts, rows: rows)
  }

  private func activity(of id: TransactionID, in transaction: Transaction) -> String {
    var parts = [transaction.answer == nil ? transaction.request.statement.sentence.text : "idle"]
    if let snapshot = transaction.snapshot { parts.append("snapshot \(snapshot.view.text)") }
    if let blocker = locks.blockers(of: id).first { parts.append("waits for \(blocker)") }
    parts += locks.held.filter { $0.owner == id }.map {
      "\($0.isExclusive ? "X" : "S") lock on \($0.range.sentence)"
    }
    parts += (conflicts.entries[id]?.reads ?? []).map { "SIREAD on \($0.sentence)" }
    return parts.joined(separator: "; ")
  }
}

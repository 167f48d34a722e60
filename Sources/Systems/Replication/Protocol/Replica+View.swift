import Determinism
import ProtocolKit

extension Replica: StateViewProvider {
  /// The rows are those that readers see.
  var stateView: StateView {
    let role = isLeading ? "leader" : candidacy == nil ? "follower" : "candidate"
    let records = StateView.Log(
      "replication log", status: "\(role), epoch \(epoch)",
      indices: Int(log.base.position.number) + 1..<Int(log.end.number) + 1,
      committed: Int(committed.number), synced: Int(durable.number)
    ) { [log] index in
      let record = log[LogPosition(UInt64(index))]
      return StateView.Entry(record.viewText, term: record.epoch.number)
    }
    var facts: [StateView.Fact] = [
      ("epoch", "\(epoch)"), ("leader", leader?.description ?? "none"),
      ("committed", "\(committed)"),
    ]
    if let slot = shown.rows[ReplicatedDatabase.slotKey]?.first {
      facts.append(("replication slot", "\(slot)"))
    }
    let rows = shown.rows.lazy.prefix(12).filter { $0.key < ReplicatedDatabase.slotKey }
    return StateView(
      role: role, facts: facts, rows: rows.map { ("key \($0.key)", $0.value.viewText) },
      logs: [records])
  }
}

extension LogRecord {
  fileprivate var viewText: String {
    switch deed?.content {
    case nil: "start of epoch \(epoch)"
    case .statement(let statement): statement.description
    case .effect(let effect) where effect.changes.isEmpty: "no change"
    case .effect(let effect):
      effect.changes.map { change in
        change.values.isEmpty
          ? "delete key \(change.key)"
          : "key \(change.key) \(change.isAddition ? "+=" : "=") \(change.values.viewText)"
      }.joined(separator: "; ")
    }
  }
}

extension [Int64] {
  /// The last values of a row, which may be a growing list.
  fileprivate var viewText: String {
    (count > 4 ? "\(count - 4) more, " : "") + suffix(4).map(\.description).joined(separator: ", ")
  }
}

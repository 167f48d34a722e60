import Determinism
import ProtocolKit

/// Forgetting what no transaction needs.
///
/// First no shard may have a lock of an old transaction, nor grant one: only then is it safe to forget how
/// old transactions ended.
extension Shard {
  /// Whether somebody speaks of a transaction that is so old that it gets no lock any more, and of which
  /// nothing is left here.
  func isForgotten(_ transaction: Timestamp, at key: Key, word: Message.Word) -> Bool {
    guard columns.locks[key]?.start != transaction, columns.fate(of: transaction, at: key) == nil
    else { return false }
    return switch word {
    case .prewrite where defects.contains(.locksForTheOld): false
    case .read, .prewrite, .end: transaction < columns.horizon
    case .inquiry, .check: transaction < columns.memory  // Shards ask until there are no locks.
    case .found, .locked, .ended, .tooOld: false
    }
  }

  /// Sees to it that old transactions end, and tells when none has a lock here any more.
  mutating func close(
    before time: Timestamp, for oracle: NodeID, _ effects: inout Effects<Message>
  ) {
    if time > columns.horizon {
      write(.closed(time), &effects)
      effects.note("\(id) advances its GC safe point to \(time.description)")
    }
    for (key, lock) in columns.locks where lock.start < time { resolve(key, &effects) }
    guard columns.locks.values.allSatisfy({ $0.start >= time }) else { return }
    gate.promise(.closed(time), to: oracle, &effects)
  }

  /// Forgets, and writes down again what is left.
  mutating func collect(before time: Timestamp, _ effects: inout Effects<Message>) {
    guard time > columns.memory, !compaction.isUnderWay else { return }
    let old = effects.journalEnd
    columns.apply(.collected(time))
    write(.rewritten(columns.records), &effects)
    compaction.supersede(through: old, &effects)
  }
}

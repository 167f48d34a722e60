import Determinism
import ProtocolKit

/// Story notes of a shard.
extension Shard {
  /// A read that is served, and the lock that is on its key.
  func reading(_ key: Key, at time: Timestamp) -> Sentence {
    let value = columns.version(of: key, at: time)?.value
    let result: Sentence = value.map { "\(Subject("value", name: $0))" } ?? "no version"
    let note: Sentence = "\(id) serves the read of \(key) at \(time): \(result)"
    guard let lock = columns.locks[key] else { return note }
    return "\(note); transaction \(lock.start) holds a lock on the key"
  }

  /// A lock that was just written, and the timestamps that it was written against.
  func prewriting(_ key: Key, with lock: Lock) -> Sentence {
    var note: Sentence =
      "\(id) prewrites \(key) for transaction \(lock.start)\(key == lock.primary ? " as its primary" : "")"
    if key.user == nil, let value = lock.value {
      note = "\(note)\(about: Subject("value", name: value))"
    }
    if let newest = columns.version(of: key, at: Timestamp(.max))?.time, newest > lock.start {
      note = "\(note); the newest version is \(newest)"
    }
    if let earliest = lock.earliest {
      note = "\(note); min commit timestamp \(earliest), max read timestamp \(lastRead)"
    }
    return lock.start < columns.horizon
      ? "\(note); the GC safe point is \(columns.horizon.description)" : note
  }

  /// The end of a transaction at a key, once it is written.
  func ending(_ transaction: Timestamp, at key: Key, by fate: Fate) -> Sentence {
    if case .committed(let time) = fate {
      return "\(id) commits transaction \(transaction) on \(key) at \(time)"
    }
    let record = columns.fate(of: transaction, at: key) == nil ? "no" : "a"
    return
      "\(id) rolls back transaction \(transaction) on \(key), and keeps \(record) rollback record"
  }
}

extension Fate {
  /// The outcome at a key, in a violation.
  func words(on key: Key) -> String {
    if case .committed(let time) = self {
      "committed on \(key) at \(time)"
    } else {
      "rolled back on \(key)"
    }
  }
}

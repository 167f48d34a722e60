import Determinism
import ProtocolKit

/// What an omniscient observer remembers of one server.
struct ReplicaGhost: Sendable {
  /// What it holds, on the disk or not.
  private(set) var held = SortedMap<UInt64, Cell>()
  /// What is on its disk.
  private(set) var durable = SortedMap<UInt64, Cell>()
  /// What was on disks that it lost: an answer that rests on one may still be on its way.
  private(set) var lost = SortedMap<UInt64, Cell>()
  /// What it has written and is not on the disk yet, oldest first; no cell for a key that it forgot.
  private var pending: [(key: UInt64, cell: Cell, until: JournalPosition)] = []
  /// What it keeps for others, and whether it did so before all faults had ended.
  var hints = SortedMap<ReplicaStore.HintID, Hint>()
  /// The deletions that it has forgotten.
  var forgotten = SortedMap<UInt64, Cell>()

  /// What it promised about keys, the latest ballot last, and which part of its journal tells so.
  private var promises = SortedMap<UInt64, [(ballot: HybridTime, until: JournalPosition)]>()
  private var synced = JournalPosition.start

  /// Something that is kept for a replica.
  struct Hint: Sendable {
    let cell: Cell
    let until: JournalPosition
    var isOld = false
  }

  /// Forgets all that it had, but what was on its disk.
  mutating func wipe() {
    var lost = lost
    for (key, cell) in durable { lost[key] = cell }
    self = ReplicaGhost()
    self.lost = lost
  }

  /// Notes that a key holds something else from now on.
  mutating func keep(_ keyed: KeyedCell, until: JournalPosition) {
    held[keyed.key] = keyed.cell
    pending.append((keyed.key, keyed.cell, until))
  }

  /// Notes that a tombstone was collected after every server had confirmed it.
  mutating func forget(_ keyed: KeyedCell) {
    forgotten[keyed.key] = keyed.cell
    drop(keyed.key)
  }

  /// Notes that nothing is held under a key any more.
  mutating func drop(_ key: UInt64) {
    held[key] = nil
    durable[key] = nil
  }

  /// The latest ballot that it promised about a key.
  func promised(about key: UInt64) -> HybridTime? { promises[key]?.last?.ballot }

  /// Notes a promise.
  mutating func promise(_ ballot: HybridTime, about key: UInt64, until: JournalPosition) {
    // Of those on the disk only the latest matters.
    let old = promises[key] ?? []
    let durable = old.lastIndex { $0.until <= synced } ?? 0
    promises[key] = old.dropFirst(durable) + [(ballot, until)]
  }

  /// Notes what is on the disk.
  mutating func sync(_ position: JournalPosition) {
    synced = position
    while let first = pending.first, first.until <= position {
      durable[first.key] = first.cell
      pending.removeFirst()
    }
  }

  /// Forgets what was written behind the end of the journal.
  mutating func crash(journalEnd: JournalPosition) {
    pending.removeAll { $0.until > journalEnd }
    held = durable
    for entry in pending { held[entry.key] = entry.cell }
    for key in promises.keys { promises[key]?.removeAll { $0.until > journalEnd } }
    for (id, hint) in hints where hint.until > journalEnd { hints[id] = nil }
  }
}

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
  private var unsynced: DurableGhost<KeyedCell> = DurableGhost()
  /// What it keeps for others, and whether it did so before all faults had ended.
  var hints = SortedMap<ReplicaStore.HintID, Hint>()
  /// The deletions that it has forgotten.
  var forgotten = SortedMap<UInt64, Cell>()

  /// The latest ballot that it has promised about each key, as far as its disk tells.
  private var promises = SortedMap<UInt64, HybridTime>()
  private var unsyncedPromises: DurableGhost<(key: UInt64, ballot: HybridTime)> = DurableGhost()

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
    unsynced.write(keyed, at: until)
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
  func promised(about key: UInt64) -> HybridTime? {
    unsyncedPromises.pending.last { $0.entry.key == key }?.entry.ballot ?? promises[key]
  }

  /// Notes a promise.
  mutating func promise(_ ballot: HybridTime, about key: UInt64, until: JournalPosition) {
    unsyncedPromises.write((key, ballot), at: until)
  }

  /// Notes what is on the disk.
  mutating func sync(_ end: JournalPosition) {
    while let keyed = unsynced.takeDurable(through: end) { durable[keyed.key] = keyed.cell }
    while let (key, ballot) = unsyncedPromises.takeDurable(through: end) { promises[key] = ballot }
  }

  /// Forgets what was written behind the end of the journal.
  mutating func crash(journalEnd: JournalPosition) {
    unsynced.crash(journalEnd: journalEnd)
    unsyncedPromises.crash(journalEnd: journalEnd)
    held = unsynced.pending.reduce(into: durable) { $0[$1.entry.key] = $1.entry.cell }
    for (id, hint) in hints where hint.until > journalEnd { hints[id] = nil }
  }
}

import Determinism

/// The SIREAD locks and rw-antidependencies of serializable snapshot isolation.
///
/// Every cycle that snapshot isolation allows has a pivot with an antidependency in and one out,
/// where the transaction at the end of the outgoing one commits first (Ports and Grittner 2012).
struct ConflictTracker: Sendable {
  struct Entry: Sendable {
    let snapshot: UInt64
    let isReadOnly: Bool
    var reads: [Range<UInt64>] = []
    /// Those that read what it overwrote.
    var readers: [TransactionID] = []
    /// The first commit that overwrote something it read.
    var earliestOverwrite: UInt64 = .max
    /// Its commit sequence number, or its snapshot if it committed without writing.
    var commit: UInt64?
    var isDoomed: Bool = false

    /// The last commit that can precede it in a cycle: a reader depends only on what it sees.
    var position: UInt64 { commit ?? (isReadOnly ? snapshot : .max) }
  }

  /// Two antidependencies in a row, and the transaction that must abort for them.
  struct DangerousStructure: Sendable {
    let reader: TransactionID
    let pivot: TransactionID
    let victim: TransactionID
  }

  private(set) var entries: SortedMap<TransactionID, Entry> = SortedMap()

  mutating func begin(_ id: TransactionID, at snapshot: UInt64, isReadOnly: Bool) {
    entries[id] = Entry(snapshot: snapshot, isReadOnly: isReadOnly)
  }

  mutating func lock(_ range: Range<UInt64>, for id: TransactionID) {
    if !entries[existing: id].reads.contains(range) { entries[existing: id].reads.append(range) }
  }

  mutating func unlock(_ id: TransactionID) { entries[id]?.reads = [] }

  /// The concurrent transactions with a SIREAD lock on a key that another one writes.
  func readers(of key: UInt64, concurrentWith writer: TransactionID) -> [TransactionID] {
    let snapshot = entries[writer]?.snapshot ?? .max
    return entries.keys.indices.filter { place in
      entries.keys[place] != writer && entries.values[place].position > snapshot
        && entries.values[place].reads.contains { $0.contains(key) }
    }.map { entries.keys[$0] }
  }

  /// Records that a writer overwrote what a reader read; one of the two is still running.
  mutating func addEdge(from reader: TransactionID, to writer: TransactionID)
    -> DangerousStructure?
  {
    guard let known = entries[writer]?.readers, !known.contains(reader) else { return nil }
    entries[existing: writer].readers.append(reader)
    guard let commit = entries[writer]?.commit else {
      return isDangerous(reader, pivot: writer)
        ? DangerousStructure(reader: reader, pivot: writer, victim: writer) : nil
    }
    if isDangerous(reader, pivot: writer) {
      return DangerousStructure(reader: reader, pivot: writer, victim: reader)
    }
    return overwrite(reader, at: commit)
  }

  /// Records a commit, which completes the structures whose pivots it overwrote.
  mutating func commit(_ id: TransactionID, at csn: UInt64?) -> [DangerousStructure] {
    guard let entry = entries[id] else { return [] }
    entries[existing: id].commit = csn ?? entry.snapshot
    guard let csn else { return [] }
    return entry.readers.compactMap { entries[$0]?.commit == nil ? overwrite($0, at: csn) : nil }
  }

  func isDoomed(_ id: TransactionID) -> Bool {
    entries.contains(key: id) && entries[existing: id].isDoomed
  }

  mutating func doom(_ id: TransactionID) { entries[id]?.isDoomed = true }

  mutating func forget(_ id: TransactionID) { entries[id] = nil }

  /// Forgets the committed transactions that no present or future one is concurrent with.
  mutating func forgetCommitted(visible horizon: UInt64) {
    let oldest = entries.values.reduce(horizon) { $1.commit == nil ? min($0, $1.snapshot) : $0 }
    for place in entries.keys.indices.reversed()
    where entries.values[place].commit ?? .max <= oldest {
      entries[entries.keys[place]] = nil
    }
  }

  private mutating func overwrite(_ pivot: TransactionID, at csn: UInt64) -> DangerousStructure? {
    guard let entry = entries[pivot] else { return nil }
    entries[existing: pivot].earliestOverwrite = min(entry.earliestOverwrite, csn)
    return entry.readers.first { isDangerous($0, pivot: pivot) }
      .map { DangerousStructure(reader: $0, pivot: pivot, victim: pivot) }
  }

  private func isDangerous(_ reader: TransactionID, pivot: TransactionID) -> Bool {
    guard let reader = entries[reader], let pivot = entries[pivot] else { return false }
    return !reader.isDoomed && pivot.earliestOverwrite < pivot.commit ?? .max
      && pivot.earliestOverwrite <= reader.position
  }
}

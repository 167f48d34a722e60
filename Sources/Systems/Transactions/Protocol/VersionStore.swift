import Determinism

/// The commits that a reader sees.
struct Snapshot: Hashable, Sendable, Visitable {
  /// The newest of them.
  var csn: UInt64 = 0
  /// Older commits that it does not see, ascending; empty if commits become visible in log order.
  var inProgress: [UInt64] = []

  /// It sees every commit up to this one.
  var horizon: UInt64 { inProgress.first.map { $0 - 1 } ?? csn }

  func sees(_ commit: UInt64) -> Bool { commit <= csn && !inProgress.contains(commit) }

  /// Makes one commit visible.
  mutating func add(_ commit: UInt64) {
    guard commit > csn else { return inProgress.removeAll { $0 == commit } }
    inProgress += csn + 1..<commit
    csn = commit
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(csn, inProgress)
  }
}

/// The version chains of recently used rows.
///
/// Storage holds only the newest version of a row. A row is loaded before a statement reads or
/// overwrites it, and evicted once every snapshot sees its newest version.
struct VersionStore: Sendable {
  struct Version: Sendable {
    /// Zero for a version that was loaded from storage.
    let csn: UInt64
    let value: RowValue?
    let writer: TransactionID?
  }

  /// The versions of each key, oldest first.
  private(set) var chains: SortedMap<UInt64, [Version]> = SortedMap()
  /// Snapshots below this commit may miss versions.
  private(set) var vacuumHorizon: UInt64 = 0

  /// Whether every key of a range is loaded.
  func covers(_ range: Range<UInt64>) -> Bool {
    UInt64(chains.positions(in: range).count) == range.upperBound - range.lowerBound
  }

  /// Adds rows from storage; a chain that is loaded already is at least as new.
  mutating func load(_ rows: [Row]) {
    for row in rows where !chains.contains(key: row.key) {
      chains[row.key] = [Version(csn: 0, value: row.value, writer: nil)]
    }
  }

  mutating func install(_ record: CommitRecord, by writer: TransactionID?) {
    for row in record.writes {
      chains[row.key, default: []].append(
        Version(csn: record.csn, value: row.value, writer: writer))
    }
  }

  /// The rows of a loaded range in a snapshot.
  func rows(in range: Range<UInt64>, at snapshot: Snapshot) -> [Row] {
    chains.positions(in: range).compactMap { place in
      let value = chains.values[place].last { snapshot.sees($0.csn) }?.value
      return value.map { Row(key: chains.keys[place], value: $0) }
    }
  }

  /// The versions within a range that a snapshot does not see, by key and then oldest first.
  func versions(
    in range: Range<UInt64>, hiddenFrom snapshot: Snapshot
  ) -> [(key: UInt64, version: Version)] {
    var hidden: [(key: UInt64, version: Version)] = []
    for place in chains.positions(in: range) {
      for version in chains.values[place] where !snapshot.sees(version.csn) {
        hidden.append((chains.keys[place], version))
      }
    }
    return hidden
  }

  /// Drops what no snapshot from a horizon on needs, and returns whether a key lost a version.
  mutating func vacuum(through horizon: UInt64) -> Bool {
    vacuumHorizon = max(vacuumHorizon, horizon)
    var (kept, isPruned) = (SortedMap<UInt64, [Version]>(), false)
    for (key, chain) in zip(chains.keys, chains.values) {
      let oldest = chain.lastIndex { $0.csn <= horizon }
      if oldest ?? 0 > 0 { isPruned = true }
      if oldest != chain.count - 1 { kept[key] = Array(chain[(oldest ?? 0)...]) }
    }
    chains = kept
    return isPruned
  }
}

import Determinism

/// The observer's copy of every committed version, built from the statements that were answered.
struct CommitHistory: Sendable {
  private struct Version: Sendable {
    let csn: UInt64
    let value: RowValue?
    /// Whether its writer had read something that a concurrent commit overwrote.
    let readStale: Bool
  }

  private var versions: SortedMap<UInt64, [Version]> = SortedMap()

  init(_ rows: [Row]) { add(rows, at: 0) }

  mutating func add(_ writes: some Sequence<Row>, at csn: UInt64, readStale: Bool = false) {
    for row in writes {
      versions[row.key, default: []].append(
        Version(csn: csn, value: row.value, readStale: readStale))
    }
  }

  /// Forgets the commits that a restart has lost.
  mutating func truncate(after csn: UInt64) {
    for key in versions.keys where versions[key]?.last?.csn ?? 0 > csn {
      versions[key]?.removeAll { $0.csn > csn }
    }
  }

  func rows(in range: Range<UInt64>, at snapshot: Snapshot) -> [Row] {
    versions.positions(in: range).compactMap { place in
      let value = versions.values[place].last { snapshot.sees($0.csn) }?.value
      return value.map { Row(key: versions.keys[place], value: $0) }
    }
  }

  /// Whether a commit after a given one wrote within a range; optionally, one that had a stale read.
  func isChanged(_ range: Range<UInt64>, after csn: UInt64, byStaleReader: Bool = false) -> Bool {
    versions.values[versions.positions(in: range)].contains { chain in
      chain.reversed().lazy.prefix { $0.csn > csn }.contains { $0.readStale || !byStaleReader }
    }
  }
}

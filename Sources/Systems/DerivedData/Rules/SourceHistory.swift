import Determinism
import OrreryBase
import ProtocolKit

/// The committed history of the application's table: what everything derived is compared with.
struct SourceHistory: Sendable {
  struct Version: Sendable {
    let position: UInt64
    let value: Int64?
    /// When it was committed.
    var instant: Instant = .start
  }

  /// The versions of each key; the first is the absent row before any write.
  private(set) var versions: [ChunkedLog<Version>]
  /// The changes of each partition in commit order, with their positions as versions.
  private(set) var changes: [ChunkedLog<RowVersion>]

  init(keys: Int, partitions: Int) {
    versions = Array(repeating: [Version(position: 0, value: nil)], count: keys)
    changes = Array(repeating: [], count: partitions)
  }

  var keys: Range<UInt64> { 0..<UInt64(versions.count) }

  func partition(of key: UInt64) -> Int { Int(key) % changes.count }

  subscript(key: UInt64, index: Int) -> Version { versions[Int(key)][index] }

  /// The index of the current version of a key.
  func last(of key: UInt64) -> Int { versions[Int(key)].count - 1 }

  func current(_ key: UInt64) -> Int64? { self[key, last(of: key)].value }

  mutating func commit(_ row: RowVersion, at instant: Instant) {
    versions[Int(row.key)].append(
      Version(position: row.version, value: row.value, instant: instant))
    changes[partition(of: row.key)].append(row)
  }

  /// Forgets what a failover has lost.
  mutating func truncate(after position: UInt64) {
    for key in keys { versions[Int(key)].truncate(to: index(of: key, at: position) + 1) }
    for place in changes.indices {
      changes[place].truncate(to: count(in: place, through: position))
    }
  }

  /// The index of the version that a key had at a position.
  func index(of key: UInt64, at position: UInt64) -> Int {
    versions[Int(key)].partitioningIndex { $0.position > position } - 1
  }

  /// How many changes a partition has up to a position.
  func count(in partition: Int, through position: UInt64) -> Int {
    changes[partition].partitioningIndex { $0.version > position }
  }

  /// The first version from an index on that has a value; only an absent row can occur twice.
  func find(_ value: Int64?, of key: UInt64, from first: Int) -> Int? {
    let all = versions[Int(key)]
    return (min(first, all.count)..<all.count).first { all[$0].value == value }
  }
}

import Determinism
import ProtocolKit

/// The changes that a replica can still tell others, in the order in which it applied them.
///
/// Causes come before effects, so that a replica that gets a beginning can apply it.
struct ChangeLog: Sendable {
  /// What was known before the first of them.
  private var start: VersionVector
  private var changes: ContiguousArray<Change> = []
  /// Where the younger half begins.
  private var middle: (place: Int, known: VersionVector)

  /// Creates the log of a replica that knows this much and cannot tell others how it came about.
  init(after known: VersionVector = VersionVector()) {
    start = known
    middle = (0, known)
  }

  /// Adds the change that was applied last.
  mutating func append(_ change: Change) { changes.append(change) }

  /// Forgets the older half, and begins a new one.
  mutating func age(at known: VersionVector) {
    changes.removeFirst(middle.place)
    start = middle.known
    middle = (changes.count, known)
  }

  /// The changes that somebody lacks; nil if some of them are gone.
  func changes(missingIn known: VersionVector) -> [Change]? {
    known.covers(start) ? changes.filter { !known.contains($0.dot) } : nil
  }

  /// What was applied since the replica itself knew this much.
  func changes(since known: VersionVector) -> [Change] {
    let count = changes.reversed().prefix { !known.contains($0.dot) }.count
    return Array(changes.suffix(count))
  }
}

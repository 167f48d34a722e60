import Determinism
import ProtocolKit
import SystemKit

/// The versions that shards served to and installed for each transaction, for the isolation checker.
struct IsolationGhost: Sendable {
  private var transactions: SortedMap<Timestamp, ObservedTransaction> = SortedMap()

  /// Notes a read; a repeated one adds nothing, since `reads-see-their-snapshot` holds.
  mutating func read(_ key: Key, at version: Timestamp?, by start: Timestamp) {
    guard transactions[start]?.reads.contains(where: { $0.key == key.number }) != true else {
      return
    }
    if transactions[start] == nil { transactions[start] = ObservedTransaction(start.subject) }
    transactions[start]?.reads.append((key.number, version?.number ?? 0))
  }

  mutating func install(_ key: Key, at version: Timestamp, by start: Timestamp) {
    if transactions[start] == nil { transactions[start] = ObservedTransaction(start.subject) }
    transactions[start]?.writes.append((key.number, version.number))
  }

  /// Judges the transactions that installed a version, and those that only read.
  ///
  /// One that read a receipt is an attempt at a change. Unless it commits, it is no part of the
  /// history, and with it there would be a read-only anomaly that no client can see.
  func judge(
    isSerializable: Bool, counts: inout RuleCounts<PercolatorRule>,
    hasPrewritten: (Timestamp) -> Bool
  ) throws(InvariantViolation) {
    let committed = transactions.filter { entry in
      let isChange =
        hasPrewritten(entry.key) || entry.value.reads.contains { Key($0.key).user != nil }
      return !isChange || !entry.value.writes.isEmpty
    }.map(\.value)
    let rules: [PercolatorRule] = [.snapshotIsolation] + (isSerializable ? [.serializable] : [])
    // The stronger level implies the weaker, which needs a check of its own only to take the blame.
    if isSerializable, case .holds = committed.isolation(at: PercolatorRule.serializable.rule.slug)
    {
      for rule in rules { counts[rule] += 1 }
      return
    }
    for rule in rules {
      switch committed.isolation(at: rule.rule.slug) {
      case .holds: counts[rule] += 1
      case .undecided: continue
      case .violated(let name, let detail):
        counts[rule] += 1
        throw rule.broken("the committed transactions show \(name)", detail: detail)
      }
    }
  }
}

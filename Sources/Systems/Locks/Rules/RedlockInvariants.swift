import Determinism
import ProtocolKit

/// The rule of a store.
enum RedlockRule: Int, RuleName {
  case ownership

  var rule: Rule {
    switch self {
    case .ownership:
      Rule(
        "key-belongs-to-its-value", "a key stays until its TTL ends or its owner deletes it",
        because:
          """
          The random value identifies the owner. If another client can delete the key, the lock \
          can be acquired while its owner still uses it.
          """)
    }
  }
}

/// What a store must never do, whatever its clock shows: give away a key that is not expired.
struct RedlockInvariants: Invariants, RuleKeeper {
  /// The stores that are judged.
  typealias Machine = RedlockStore

  var counts = RuleCounts<RedlockRule>()

  /// Creates the observer of a cluster before its first event.
  init(configuration: RedlockStore.Configuration, nodeCount: Int) {}

  /// Judges a key that went: deleted by its owner, or expired by the store's clock.
  mutating func observe(
    _ deed: RedlockObservation, by node: NodeID
  ) throws(InvariantViolation) {
    guard case .removed(let removal) = deed else { return }
    counts[.ownership] += 1
    guard removal.by != removal.owner, removal.at < removal.end else { return }
    throw RedlockRule.ownership.broken(
      "a store gave a key away that was not expired",
      detail: """
        \(node) deleted lock/\(removal.lock), which held \(removal.owner) and had \
        \((removal.end - removal.at).inWords) left, for a client with the value \(removal.by)
        """)
  }

  /// State shows nothing that a removal does not.
  mutating func observe(
    _ store: RedlockStore, at node: NodeID, synced: JournalPosition
  ) {}
}

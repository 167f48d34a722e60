import Determinism
import ProtocolKit

/// Tombstone collection by age, as with Cassandra's `gc_grace_seconds`.
extension DynamoServer {
  /// Drops every tombstone older than `tombstone_lifetime` by this server's wall clock.
  ///
  /// No other server is asked, so a replica or a hint that missed the delete can bring the value back.
  mutating func purgeExpiredTombstones(_ effects: inout Effects<Message>) {
    guard let lifetime = options.tombstoneLifetime else { return }
    for (key, holding) in store.holdings where holding.cell.isDeleted {
      guard let written = holding.cell.latest?.wall, written + lifetime <= effects.wallClock else {
        continue
      }
      keep(.forget(key: key), &effects)
      effects.mark("deletion-forgotten")
      effects.note(
        """
        \(id) purges the tombstone of \(key: key)\(KeyedCell(key: key, cell: holding.cell).subjects), \
        which is older than tombstone_lifetime
        """)
      effects.observe(.purged(KeyedCell(key: key, cell: holding.cell), until: effects.journalEnd))
    }
  }
}

import ProtocolKit

/// Known bugs of sharded stores, as switches.
///
/// Those without a ticket are the pitfalls of the sources in README.md.
struct ShardingDefects: DefectSet {
  let rawValue: UInt32

  /// Ownership is checked when a write arrives, and not again when it is applied.
  static let oldOwnerServes: Self = Self(rawValue: 1 << 0)

  /// The destination serves slots as soon as it has the map, before their data (dgraph-io/dgraph#4496).
  static let destServesEarly: Self = Self(rawValue: 1 << 1)

  /// The source copies the slots that leave, and serves them until the copy is acknowledged.
  ///
  /// Jepsen found writes lost during a move in dgraph-io/dgraph#2338 and #4538.
  static let writeAfterCopy: Self = Self(rawValue: 1 << 2)

  /// A transfer has the rows without the client sessions.
  static let sessionsNotMoved: Self = Self(rawValue: 1 << 3)

  /// A group takes the latest map, not the next.
  static let configSkip: Self = Self(rawValue: 1 << 4)

  /// The source deletes frozen data when it has sent it.
  static let gcBeforeAck: Self = Self(rawValue: 1 << 5)

  /// A group trusts the router, and never checks that it serves a slot (dgraph-io/dgraph#4496).
  static let staleRouter: Self = Self(rawValue: 1 << 6)

  /// An update adds the index entry of the new value, and leaves that of the old one.
  static let oldEntryKept: Self = Self(rawValue: 1 << 7)

  /// The global index applies updates in the order of arrival.
  static let updateReordered: Self = Self(rawValue: 1 << 8)

  /// A transfer has the rows without their pending index updates.
  static let outboxNotMoved: Self = Self(rawValue: 1 << 9)

  /// When a group does not answer in time, scatter/gather returns the rows of the others as the result.
  static let partialResults: Self = Self(rawValue: 1 << 10)

  /// A scan also returns frozen rows that have not been deleted yet.
  static let returnsOrphans: Self = Self(rawValue: 1 << 11)

  static let catalogue: [(slug: String, defect: Self)] = [
    ("shard-old-owner-serves", .oldOwnerServes),
    ("shard-dest-serves-early", .destServesEarly),
    ("shard-write-after-copy", .writeAfterCopy),
    ("shard-sessions-not-moved", .sessionsNotMoved),
    ("shard-config-skip", .configSkip),
    ("shard-gc-before-ack", .gcBeforeAck),
    ("shard-stale-router", .staleRouter),
    ("index-old-entry-kept", .oldEntryKept),
    ("index-update-reordered", .updateReordered),
    ("index-outbox-not-moved", .outboxNotMoved),
    ("scatter-partial-results", .partialResults),
    ("scatter-returns-orphans", .returnsOrphans),
  ]
}

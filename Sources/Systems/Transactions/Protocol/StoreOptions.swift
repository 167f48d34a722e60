import Determinism
import ProtocolKit
import StorageEngines

/// How the store isolates transactions.
enum ConcurrencyControl: String, Hashable, Sendable, CaseIterable {
  /// Every statement takes effect at once, and nothing is rolled back.
  case none
  /// A snapshot for each statement, and row locks for writes.
  case readCommitted = "read-committed"
  /// A snapshot for the transaction, row locks for writes, and first-updater-wins.
  case snapshot
  /// Snapshot isolation that also aborts on dangerous structures.
  case ssi
  /// Shared and exclusive range locks, held until the commit is durable.
  case twoPhaseLocking = "2pl"
  /// One transaction at a time.
  case serial
  /// Snapshot reads without locks, validated at commit.
  case optimistic

  /// Whether all statements of a transaction read one snapshot.
  var keepsSnapshot: Bool { self == .snapshot || self == .ssi || self == .optimistic }

  /// Whether a write fails if its row changed after the snapshot.
  var isFirstUpdaterWins: Bool { self == .snapshot || self == .ssi }

  var isSerializable: Bool { ![.none, .readCommitted, .snapshot].contains(self) }
}

/// What a scenario can say about the store.
struct StoreOptions: Sendable, ValidatedConfiguration {
  var concurrency: ConcurrencyControl = .ssi
  /// The longest time that a backend is descheduled before a statement, and after a WAL flush.
  var backendDelay: Nanoseconds = .zero
  /// How often vacuum runs, idle transactions are looked for, and replicas poll.
  var vacuumInterval: Nanoseconds = .milliseconds(50)
  var idleTimeout: Nanoseconds = .milliseconds(300)
  /// The age from which a snapshot no longer holds vacuum back; zero for never.
  var oldSnapshotThreshold: Nanoseconds = .zero
  /// How many commits the primary retains for replicas.
  var retainedCommits: Int = 64
  /// The engine under the table; nil keeps it in memory, behind the journal.
  var storage: StorageConfiguration?
  var defects: TransactionDefects = []
}

/// What every server is told.
struct StoreConfiguration: Sendable {
  let options: StoreOptions
  let primary: NodeID
  let replicas: [NodeID]
  /// The table before the first commit, in key order.
  let initialRows: [Row]

  /// A replica serves read-only transactions from snapshots, whatever the primary does.
  func concurrency(at node: NodeID) -> ConcurrencyControl {
    node == primary ? options.concurrency : .snapshot
  }
}

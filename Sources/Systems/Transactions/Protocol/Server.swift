import Determinism
import ProtocolKit
import StorageEngines

/// A transactional store: the primary, or a replica that serves read-only transactions.
///
/// A transaction's writes stay private until it commits. The commit is logged, and becomes visible
/// and releases its locks only when the log is durable.
struct Server: StateMachine {
  typealias Message = TransactionMessage
  typealias Configuration = StoreConfiguration

  /// A transaction that has not released its locks.
  struct Transaction: Sendable {
    let isReadOnly: Bool
    /// The statement that was admitted last, and its answer once it has one.
    var request: StatementRequest
    var answer: StatementAnswer?
    var idleSince: LocalTime
    var snapshot: (view: Snapshot, takenAt: LocalTime)?
    var writes: SortedMap<UInt64, Row> = SortedMap()
    /// What optimistic validation checks.
    var reads: [Range<UInt64>] = []
    var isCommitting: Bool = false
  }

  /// A client's latest transaction.
  struct Session: Sendable {
    let transaction: TransactionID
    var outcome: StatementResult?
  }

  /// A commit that is logged and not yet visible.
  struct PendingCommit: Sendable {
    let transaction: TransactionID
    let csn: UInt64
    let ticket: UInt64
    var isFlushed: Bool = false
  }

  let id: NodeID
  let configuration: StoreConfiguration
  let concurrency: ConcurrencyControl
  let epoch: Int
  var storage: Storage
  var versions: VersionStore = VersionStore()
  var locks: LockTable = LockTable()
  var conflicts: ConflictTracker = ConflictTracker()
  var transactions: SortedMap<TransactionID, Transaction> = SortedMap()
  var sessions: SortedMap<NodeID, Session> = SortedMap()
  var pending: [PendingCommit] = []
  var sender: WalSender = WalSender()
  /// The last commit that is logged, and those that are visible.
  var lastCommit: UInt64 = 0
  var visible: Snapshot = Snapshot()
  /// Recovery may find commits that were never synced, so nothing is served before this write is.
  private var recoveryTicket: UInt64 = .max

  var options: StoreOptions { configuration.options }
  var defects: TransactionDefects { configuration.options.defects }
  var isLeading: Bool { id == configuration.primary }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    (self.id, self.configuration, epoch) = (id, configuration, recovery.incarnation)
    concurrency = configuration.concurrency(at: id)
    storage = try Storage(configuration.options, recovery: recovery)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    perform(&effects) { (server, effects) throws(StorageFailure) in try server.recover(&effects) }
    effects.setTimer(Timer.vacuum, after: options.vacuumInterval)
  }

  mutating func receive(_ message: Message, from peer: NodeID, _ effects: inout Effects<Message>) {
    guard storage.durable >= recoveryTicket else { return }
    perform(&effects) { (server, effects) throws(StorageFailure) in
      switch message {
      case .request(let request): try server.handle(request, &effects)
      case .fetch(let csn): try server.sendWal(after: csn, to: peer, &effects)
      case .wal(let records): try server.replay(records, &effects)
      case .baseBackup(let table): try server.restore(table, &effects)
      case .answer: preconditionFailure("only clients get answers")
      }
    }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    perform(&effects) { (server, effects) throws(StorageFailure) in
      switch timer {
      case .vacuum: server.vacuum(&effects)
      case .execute(let client): try server.resume(client, &effects)
      case .publish(let client): server.publishFlushed(of: client, &effects)
      }
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    storage.journalSynced(position, &effects)
    perform(&effects) { server, effects in server.flushed(&effects) }
  }

  mutating func fileSynced(_ sync: FileSync, _ effects: inout Effects<Message>) {
    storage.fileSynced(sync, &effects)
    perform(&effects) { server, effects in server.flushed(&effects) }
  }

  /// Handles an input, then runs the statements whose locks that has freed.
  private mutating func perform(
    _ effects: inout Effects<Message>,
    _ work: (inout Server, inout Effects<Message>) throws(StorageFailure) -> Void
  ) {
    guard storage.engine?.failure == nil else { return }
    do throws(StorageFailure) {
      try work(&self, &effects)
      while let granted = locks.grantNext() { try execute(granted, &effects) }
    } catch {
      effects.note("stops serving until it is restarted: \(error)")
    }
  }

  private mutating func recover(_ effects: inout Effects<Message>) throws(StorageFailure) {
    try storage.open(&effects)
    let own = try storage.rows(in: CatalogRow.keys, &effects)
    for row in own {
      switch CatalogRow(row) {
      case .lastCommit(let csn): lastCommit = csn
      case .session(let transaction, let csn):
        sessions[transaction.client] = Session(
          transaction: transaction, outcome: .committed(csn: csn))
      }
    }
    visible = Snapshot(csn: lastCommit)
    sender = WalSender(after: lastCommit)
    let rows = own.isEmpty ? configuration.initialRows : []
    recoveryTicket = try storage.write(rows + [CatalogRow.lastCommit(lastCommit).row], &effects)
    effects.observe(.recovered(csn: lastCommit))
    let next = Subject.commit(lastCommit + 1).dropped
    if epoch > 0 { effects.note("recovers the table at commit \(lastCommit)\(about: next)") }
  }

  /// Brings the rows of a range from storage into the version store.
  mutating func load(_ range: Range<UInt64>, _ effects: inout Effects<Message>)
    throws(StorageFailure)
  {
    if !versions.covers(range) { versions.load(try storage.rows(in: range, &effects)) }
  }

  /// Writes a commit to storage and to the version chains, and returns its ticket.
  mutating func log(
    _ record: CommitRecord, by writer: TransactionID?, with extra: [Row] = [],
    _ effects: inout Effects<Message>
  ) throws(StorageFailure) -> UInt64 {
    precondition(record.csn > lastCommit, "commit sequence numbers grow")
    for row in record.writes { try load(row.key.alone, &effects) }
    versions.install(record, by: writer)
    lastCommit = record.csn
    return try storage.write(
      record.writes + [CatalogRow.lastCommit(lastCommit).row] + extra, &effects)
  }
}

extension Server {
  enum Timer: RawRepresentable, Sendable {
    case vacuum
    /// A client's backend runs its statement, or publishes its commit.
    case execute(NodeID)
    case publish(NodeID)

    init?(rawValue: UInt64) {
      let client = NodeID(Int(rawValue >> 2 & 0xffff))
      switch rawValue & 3 {
      case 1: self = .vacuum
      case 2: self = .execute(client)
      case 3: self = .publish(client)
      default: return nil
      }
    }

    var rawValue: UInt64 {
      switch self {
      case .vacuum: 1
      case .execute(let client): UInt64(client.index) << 2 | 2
      case .publish(let client): UInt64(client.index) << 2 | 3
      }
    }
  }
}

import Determinism
import LogBroker
import ProtocolKit

/// Who uses a transactional ID; no two attempts share one, so a zombie cannot end its successor's transaction.
struct TransactionalName: Hashable, Sendable {
  /// The size of a sink's pool of IDs.
  static let slots: Int = 100

  let job: Int
  let attempt: Int
  let subtask: Int
  let slot: Int

  /// The decimal digits keep it readable in stories.
  var id: UInt64 {
    precondition(attempt < 100_000, "an ID has five digits for the attempt")
    return UInt64(((job * 100_000 + attempt) * 100 + subtask) * Self.slots + slot)
  }
}

extension TransactionalName {
  init(_ handle: LogTransaction.Handle) {
    let id = Int(handle.id)
    self.init(
      job: id / 1_000_000_000, attempt: id / 10_000 % 100_000, subtask: id / 100 % 100,
      slot: id % 100)
  }
}

/// Two-phase commit into the log: a barrier pre-commits the open transaction, and its checkpoint decides it.
struct Committer: Sendable {
  private typealias Transaction = Embedded<LogLink<LogTransaction, JobMessage>>

  private let id: TaskID
  private let job: Int
  private let defects: StreamDefects
  /// A list that has not come by the next question is given up.
  private let listInterval: Nanoseconds
  @Boxed private var open: Transaction?
  private var precommitted: [(checkpoint: Int, transaction: Transaction)] = []
  /// The next transactions of used IDs, each free once a checkpoint is complete that lacks the last one.
  private var pool: [(checkpoint: Int, handle: LogTransaction.Handle)] = []
  private var slotCount: Int = 0
  private var snapshotted: Int
  private var completed: Int
  /// Only the first sink of a later attempt has one.
  @Boxed private var lingering: Embedded<LogLink<LingeringTransactions, JobMessage>>?
  private var listedAt: LocalTime?
  private let restored: [LogTransaction.Handle]

  init(_ id: TaskID, in context: inout TaskContext, _ effects: inout JobEffects) {
    let (record, parallelism) = (context.deployment.record, context.deployment.parallelism)
    (self.id, job, defects) = (id, context.configuration.number, context.configuration.defects)
    (snapshotted, completed) = (record.checkpoint.number, record.checkpoint.number)
    restored = record.state.transactions
    listInterval = context.configuration.log.requestTimeout * 2
    if id.index == 0, id.attempt > 1, !defects.contains(.leavesLingering) {
      lingering = context.clients.lingering()
    }
    for handle in restored {
      let owner = TransactionalName(handle).subtask
      guard owner % parallelism == id.index else { continue }
      effects.note("\(id) finds \(handle) of sink \(owner) in \(record.checkpoint)")
      if owner >= parallelism, defects.contains(.scaleInDropsCommits) { continue }
      effects.mark("transaction-resumed")
      precommitted.append((completed, context.clients.transaction(handle)))
    }
    checkpointCompleted(completed, &effects)
  }

  /// How many records of the open transaction are unacknowledged.
  var backlog: Int { open?.inner.backlog ?? 0 }
  /// Whether the open transaction was aborted, which loses results that only a restart brings back.
  var hasFailed: Bool { open?.inner.status == .fenced }
  /// Whether there is a transaction to write to, or an ID for one.
  var hasRoom: Bool { open != nil || freePlace != nil || slotCount < TransactionalName.slots }
  var precommittedCount: Int { precommitted.count }

  private var freePlace: Int? { pool.firstIndex { $0.checkpoint <= completed } }

  mutating func write(
    _ records: [TopicRecord], with clients: inout LogClients, _ effects: inout JobEffects
  ) {
    if open == nil, let place = freePlace {
      open = clients.transaction(pool.remove(at: place).handle)
    } else if open == nil {
      let name = TransactionalName(
        job: job, attempt: id.attempt, subtask: id.index, slot: slotCount)
      open = clients.transaction(LogTransaction.Handle(id: name.id))
      slotCount += 1
    }
    open?.act(&effects) { $0.write(records, &$1) }
  }

  /// Closes the open transaction, and returns all that a restore from this checkpoint has to commit.
  mutating func precommit(for checkpoint: CheckpointID, _ effects: inout JobEffects)
    -> [LogTransaction.Handle]
  {
    snapshotted = checkpoint.number
    if let transaction = open.take() {
      effects.mark("transaction-precommitted")
      effects.note("\(id) pre-commits \(transaction.inner.handle) for \(checkpoint)")
      precommitted.append((checkpoint.number, transaction))
    }
    if defects.contains(.commitsAtBarrier) { commit(through: snapshotted, &effects) }
    return precommitted.map(\.transaction.inner.handle)
  }

  mutating func checkpointCompleted(_ number: Int, _ effects: inout JobEffects) {
    completed = max(completed, number)
    commit(through: completed, &effects)
  }

  mutating func tick(_ effects: inout JobEffects) {
    open?.act(&effects) { $0.retry(&$1) }
    for place in precommitted.indices {
      precommitted[place].transaction.act(&effects) { $0.retry(&$1) }
    }
    // A zombie may begin a transaction at any time.
    guard listedAt.map({ effects.now - $0 >= listInterval }) ?? true else { return }
    listedAt = effects.now
    lingering?.act(&effects) { $0.list(&$1) }
  }

  /// From when on `tick` has something to do; nil if only a message can change that.
  func nextTick(at now: LocalTime) -> LocalTime? {
    let isAsking: Bool = precommitted.contains {
      $0.transaction.inner.status == .committing || $0.transaction.inner.backlog > 0
    }
    if isAsking || backlog > 0 { return now }
    return lingering == nil ? nil : listedAt.map { $0 + listInterval } ?? now
  }

  mutating func receive(
    _ message: JobMessage, from sender: NodeID, _ effects: inout JobEffects
  ) throws(InvariantViolation) {
    try open?.receive(message, from: sender, &effects)
    for place in precommitted.indices.reversed() {
      try precommitted[place].transaction.receive(message, from: sender, &effects)
      retire(place, &effects)
    }
    try lingering?.receive(message, from: sender, &effects)
    for handle in lingering?.act(&effects, { lister, _ in lister.takeListed() }) ?? [] {
      let name = TransactionalName(handle)
      guard name.job == job, name.attempt < id.attempt, !restored.contains(handle) else { continue }
      effects.mark("lingering-transaction-aborted")
      effects.note("\(id) aborts \(handle), which attempt \(name.attempt) left open")
      lingering?.act(&effects) { $0.abort(handle, &$1) }
    }
  }

  private mutating func commit(through checkpoint: Int, _ effects: inout JobEffects) {
    for place in precommitted.indices
    where precommitted[place].checkpoint <= checkpoint
      && precommitted[place].transaction.inner.status == .open
    {
      let decided = CheckpointID(attempt: id.attempt, number: precommitted[place].checkpoint)
      effects.note("\(id) commits \(precommitted[place].transaction.inner.handle) of \(decided)")
      precommitted[place].transaction.act(&effects) { $0.commit(&$1) }
    }
  }

  /// Forgets a transaction that has ended.
  private mutating func retire(_ place: Int, _ effects: inout JobEffects) {
    switch precommitted[place].transaction.inner.status {
    case .open, .committing: return
    case .committed(let next):
      if TransactionalName(next).attempt == id.attempt { pool.append((snapshotted + 1, next)) }
    case .fenced:
      let handle = precommitted[place].transaction.inner.handle
      effects.note("\(id) cannot commit \(handle), which was aborted, and goes on without it")
    }
    precommitted.remove(at: place)
  }
}

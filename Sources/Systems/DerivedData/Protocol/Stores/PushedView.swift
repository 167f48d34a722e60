import Determinism
import ProtocolKit
import Replication

/// A derived store that the application writes to: by dual writes, or as a participant of two-phase commit.
///
/// It serves and acknowledges only what is on its disk.
struct PushedView: StateMachine {
  typealias Message = PipelineMessage
  typealias Configuration = PipelineConfiguration

  enum Timer: UInt64, Sendable {
    case resolve = 1
  }

  private let id: NodeID
  private let configuration: Configuration
  private(set) var state: PushedState
  private(set) var checkpoint: Checkpoint<PushedState>
  private var gate: PromiseGate<Message> = PromiseGate()
  private var server: QueryServer
  private var session: Session
  /// Since when each prepared write waits for its decision, in this life.
  private var inDoubt: SortedMap<UInt64, LocalTime> = SortedMap()
  /// The write whose decision it asks the database for.
  private var resolving: UInt64?
  /// What readers get; nil until the first sync of this life.
  private(set) var served: Projection?

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    (self.id, self.configuration) = (id, configuration)
    checkpoint = try Checkpoint(initially: PushedState(), recovery: recovery)
    state = checkpoint.written
    server = QueryServer(defects: configuration.defects)
    session = configuration.session(of: id, recovery: recovery)
  }

  private var name: Sentence { "the \(configuration.kind(of: id).rawValue) \(id)" }

  mutating func start(_ effects: inout Effects<Message>) {
    checkpoint.store(state, &effects)
    for write in state.prepared.keys { inDoubt[write] = effects.now }
    if configuration.publishing == .twoPhaseCommit {
      effects.setTimer(Timer.resolve, after: configuration.tick)
    }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    guard case .store(let message) = message else {
      try session.receive(message, from: sender, &effects)
      return resolve(&effects)
    }
    server.receive(message, from: sender)
    if let reply = write(message, from: sender, &effects) {
      checkpoint.store(state, &effects)
      gate.promise(.store(reply), to: sender, &effects)
    }
    serve(&effects)
  }

  /// Carries out a message that changes the store, and returns the reply.
  private mutating func write(
    _ message: StoreMessage, from client: NodeID, _ effects: inout Effects<Message>
  ) -> StoreMessage? {
    switch message {
    case .put(let write, let row):
      if state.admit(write, of: client) { apply(row, &effects) }
      return .applied(write: write)
    case .prepare(let write, let row):
      let isLocked = state.prepared.values.contains { $0.key == row.key }
      if state.admit(write, of: client), !isLocked {
        effects.mark("prepared")
        effects.note("\(name) prepares \(row.words)")
        (state.prepared[write], inDoubt[write]) = (row, effects.now)
      }
      return .vote(write: write, isYes: state.prepared[write] != nil)
    case .decide(let write, let commits):
      _ = state.admit(write, of: client)
      finish(write, commits: commits, &effects)
      return .applied(write: write)
    case .query, .subscribe: return nil
    case .answer, .miss, .fill, .notify, .vote, .applied:
      preconditionFailure("a pushed view does not get \(message)")
    }
  }

  /// Without a version the last write to arrive wins.
  private mutating func apply(_ row: RowVersion, _ effects: inout Effects<Message>) {
    let current = state.rows[row.key]?.version ?? 0
    let version = row.version == 0 ? current + 1 : row.version
    guard version > current else { return }
    effects.note(
      """
      \(name) applies \(row.words) \
      (\(row.version == 0 ? "unversioned" : "version \(row.version)")) over \
      \(RowVersion.words(row.key, value: state.rows[row.key]?.value))
      """)
    state.rows[row.key] = RowVersion(row.key, version: version, value: row.value)
  }

  private mutating func finish(_ write: UInt64, commits: Bool, _ effects: inout Effects<Message>) {
    guard let row = state.prepared[write] else { return }
    (state.prepared[write], inDoubt[write]) = (nil, nil)
    commits ? apply(row, &effects) : effects.note("\(name) aborts \(row.words)")
  }

  /// Tries to record an abort for a write that is in doubt for too long; the first decision stands.
  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    effects.setTimer(timer, after: configuration.tick)
    guard resolving == nil else { return session.act(&effects) { $0.retry(&$1) } }
    let (now, patience) = (effects.now, configuration.views.resolveAfter)
    guard let write = inDoubt.first(where: { now - $0.value >= patience })?.key else { return }
    effects.mark("in-doubt-resolved")
    effects.note(
      """
      \(name) has had \(state.prepared[write]?.words ?? "a write") prepared for \
      \(now - (inDoubt[write] ?? now)) without a decision
      """)
    guard !configuration.defects.contains(.heuristicAbort) else {
      finish(write, commits: false, &effects)
      return checkpoint.store(state, &effects)
    }
    resolving = write
    let abort = DatabaseTransaction(
      expecting: [Tables.decision(of: write, commits: nil)],
      writes: [Tables.decision(of: write, commits: false)])
    session.act(&effects) { $0.commit(abort, &$1) }
  }

  private mutating func resolve(_ effects: inout Effects<Message>) {
    guard let write = resolving,
      let result = session.act(&effects, { session, _ in session.takeResult() })
    else { return }
    let committed = Tables.decision(of: write, commits: true)
    switch result {
    case .conflict: return session.act(&effects) { $0.select(Tables.only(committed.key), &$1) }
    case .committed: finish(write, commits: false, &effects)
    // The application removes a decision only after every store has applied it.
    case .rows(let rows, _): finish(write, commits: rows == [committed], &effects)
    }
    resolving = nil
    checkpoint.store(state, &effects)
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    checkpoint.synced(position, &effects)
    var projection =
      served ?? Projection(configuration.kind(of: id), defects: configuration.defects)
    guard let durable = checkpoint.durable else { return }
    for row in durable.rows.values where projection[row.key] != row { projection.set(row) }
    served = projection
    gate.open(through: position, &effects)
    serve(&effects)
  }

  private mutating func serve(_ effects: inout Effects<Message>) {
    guard let served else { return }
    server.serve(served, as: id, row: { served[$0] }, &effects)
  }
}

/// What a pushed view keeps on disk.
struct PushedState: Equatable, Sendable {
  var rows: SortedMap<UInt64, RowVersion> = SortedMap()
  /// The prepared writes, each of which locks its key.
  var prepared: SortedMap<UInt64, RowVersion> = SortedMap()
  /// The last write of each client, by node index.
  private(set) var latest: SortedMap<UInt64, UInt64> = SortedMap()

  init() {}

  /// Whether a write is newer than all that its client has sent; duplicates and stragglers are not.
  mutating func admit(_ write: UInt64, of client: NodeID) -> Bool {
    let index = UInt64(client.denseIndex)
    guard write > latest[index] ?? 0 else { return false }
    latest[index] = write
    return true
  }
}

extension PushedState: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(Array(rows.values), Array(prepared.keys))
    visitor.visit(Array(prepared.values), Array(latest.keys))
    visitor.visit(Array(latest.values))
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    for row: RowVersion in try reader.readList() { rows[row.key] = row }
    let (writes, locked): ([UInt64], [RowVersion]) = (try reader.readList(), try reader.readList())
    for (write, row) in zip(writes, locked) { prepared[write] = row }
    let (clients, numbers): ([UInt64], [UInt64]) = (try reader.readList(), try reader.readList())
    for (client, write) in zip(clients, numbers) { latest[client] = write }
  }
}

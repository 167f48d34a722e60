import Determinism
import LogBroker
import ProtocolKit
import Replication

/// A source connector: it publishes a snapshot and then the committed changes, at least once and in order.
///
/// It takes its next step only when the brokers have acknowledged the last, and stores only acknowledged
/// progress. The replication slot is confirmed only up to what is on the connector's disk.
struct Connector: StateMachine {
  typealias Message = PipelineMessage
  typealias Configuration = PipelineConfiguration

  enum Timer: UInt64, Sendable {
    case poll = 1
    case flush
    case snapshotRequest
  }

  enum Phase: Sendable {
    /// It waits for its start delay, or until its stored offset is erased from the disk.
    case starting
    /// It asks for the end of the log, where the slot will begin.
    case locating
    case creatingSlot
    /// It reads the table, or only a position for an incremental snapshot.
    case reading
    /// Only in known bugs: it asks for the end of the log, to stream from there.
    case seeking
    /// It asks whether the primary is still the server that has its slot.
    case checkingSlot
    case streaming
  }

  let id: NodeID
  let configuration: Configuration
  let epoch: UInt64
  var phase: Phase = .starting
  @Boxed var stream: Embedded<DatabaseLink<ChangeStream, PipelineMessage>>
  var session: Session
  private(set) var writer: Writer
  /// What has been handed to the writer.
  var progress: ConnectorProgress
  /// What the brokers have acknowledged.
  var acknowledged: ConnectorProgress
  var checkpoint: Checkpoint<ConnectorProgress>
  /// The position that was last written to the slot.
  var confirmed: UInt64 = 0
  var window: WatermarkWindow?
  /// Whether a slot confirmation has gone ahead of the next chunk, which then has the next turn.
  var isChunkOvertaken: Bool = false
  /// Only in a known bug: the table as it was before the slot existed.
  var earlyRows: [DatabaseRow]?
  /// Why it last gave up its stream for a snapshot, in this life.
  var interruption: Interruption?
  /// The server that last answered its session.
  var primary: NodeID?
  /// Where slots do not fail over: the server that has the slot, and the latest epoch that it is known to lead.
  var slotHome: (server: NodeID, epoch: UInt64?)?

  var options: ConnectorOptions { configuration.connector }
  var defects: DerivedDataDefects { configuration.defects }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    (self.id, self.configuration, epoch) = (id, configuration, UInt64(recovery.incarnation))
    checkpoint = try Checkpoint(initially: ConnectorProgress(), recovery: recovery)
    (progress, acknowledged) = (checkpoint.written, checkpoint.written)
    if !configuration.resumes {
      (progress, acknowledged) = (ConnectorProgress(), ConnectorProgress())
    }
    var source = ChangeStream.Configuration(servers: configuration.database.servers)
    (source.batchSize, source.acceptsSnapshots) = (configuration.connector.batchSize, false)
    source.timeout = configuration.connector.fetchTimeout
    source.readsUncommitted =
      configuration.decodesEarly || configuration.defects.contains(.uncommittedRead)
    source.offset = progress.offset ?? source.offset
    stream = Embedded(ChangeStream(id: id, configuration: source, recovery: recovery))
    session = configuration.session(of: id, recovery: recovery)
    writer = configuration.writer(of: id, recovery: recovery)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.setTimer(
      Timer.poll, after: options.pollInterval + (epoch == 0 ? options.startDelay : .zero))
    effects.setTimer(Timer.flush, after: options.offsetFlushInterval)
    if options.snapshotInterval > .zero {
      effects.setTimer(Timer.snapshotRequest, after: options.snapshotInterval)
    }
    guard let offset = progress.offset else { return }
    effects.note(
      "\(id) restarts with its stored offset at LSN \(offset.position)\(about: Subject.stream)")
    phase = .streaming
    if defects.contains(.resumeFromEnd) { locate(.seeking, &effects) }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    let wasBusy = writer.inner.isBusy
    try stream.receive(message, from: sender, &effects)
    try session.receive(message, from: sender, &effects)
    try writer.receive(message, from: sender, &effects)
    if let result = session.act(&effects, { session, _ in session.takeResult() }) {
      primary = sender
      // Logical decoding runs on the primary, which is the server that answers a session.
      if configuration.decodesEarly {
        stream.act(&effects) { stream, _ in stream.turn(to: sender) }
      }
      phase == .streaming ? advanceWindow(result, &effects) : advanceSnapshot(result, &effects)
    }
    work(fetches: wasBusy, &effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .poll:
      effects.setTimer(timer, after: options.pollInterval)
      if phase == .starting { beginSnapshot(&effects) }
      session.act(&effects) { $0.retry(&$1) }
      if writer.inner.isBusy { writer.act(&effects) { $0.retry(&$1) } }
      work(fetches: true, &effects)
    case .flush:
      effects.setTimer(timer, after: options.offsetFlushInterval)
      store(defects.contains(.offsetBeforeAck) ? progress : acknowledged, &effects)
    case .snapshotRequest:
      effects.setTimer(timer, after: options.snapshotInterval)
      if phase == .streaming, progress.nextChunk == nil { progress.nextChunk = 0 }
    }
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    checkpoint.synced(position, &effects)
  }

  /// Takes the next step of streaming, once all earlier events are acknowledged.
  private mutating func work(fetches: Bool, _ effects: inout Effects<Message>) {
    guard phase == .streaming, !writer.inner.isBusy else { return }
    acknowledged = progress
    if let failure = stream.inner.failure { return abandonStream(failure, &effects) }
    guard hasSlot else { return checkSlot(&effects) }
    confirmSlot(&effects)
    openWindow(&effects)
    // DBLog pauses the stream while it writes the watermarks and reads the chunk.
    guard window?.isWritten ?? true else { return }
    if let batch = stream.act(&effects, { stream, _ in stream.takeBatch() }) {
      progress.offset = stream.inner.offset
      publish(events(of: batch.changes, &effects), &effects)
      if !writer.inner.isBusy { stream.act(&effects) { $0.poll(&$1) } }
    } else if fetches {
      stream.act(&effects) { $0.poll(&$1) }
    }
  }

  /// The event for a change of the captured table.
  func event(of change: RowChange) -> ChangeEvent? {
    if configuration.publishing == .tailedOutbox {
      guard Tables.outbox.contains(change.key) else { return nil }
      let row = RowVersion(outbox: change.values, at: change.position)
      return ChangeEvent(kind: .change, epoch: epoch, row: row)
    }
    guard Tables.rows.contains(change.key) else { return nil }
    let row = RowVersion(change.key, version: change.position, value: change.values.first)
    return ChangeEvent(kind: .change, epoch: epoch, row: row)
  }

  mutating func publish(_ events: [ChangeEvent], _ effects: inout Effects<Message>) {
    assert(!writer.inner.isBusy, "the connector publishes one batch at a time")
    guard !events.isEmpty else { return }
    let records = configuration.records(of: events, by: id, &effects)
    writer.act(&effects) { _ = $0.write(records, &$1) }
  }

  mutating func store(_ state: ConnectorProgress, _ effects: inout Effects<Message>) {
    if let offset = state.offset, state != checkpoint.written {
      effects.mark("offset-stored")
      let acknowledged = acknowledged.offset?.position ?? 0
      effects.note(
        """
        \(id) stores its offset at LSN \(offset.position); the brokers have acknowledged up \
        to LSN \(acknowledged)\(changes(after: acknowledged, through: offset.position))
        """)
    }
    checkpoint.store(state, &effects)
  }

  /// Lets the database drop the log up to the durable offset.
  ///
  /// Confirmations and chunks share one session. Under steady writes a confirmation is always due, so the two
  /// take turns; otherwise the snapshot would starve.
  private mutating func confirmSlot(_ effects: inout Effects<Message>) {
    let isChunkDue: Bool = window == nil && progress.nextChunk != nil
    guard !(isChunkDue && isChunkOvertaken) else { return }
    // The confirmation is itself a record, which alone is not worth another.
    guard !session.inner.isBusy, let position = checkpoint.durable?.offset?.position,
      position > confirmed + 1
    else { return }
    isChunkOvertaken = isChunkDue
    writeSlot(position, &effects)
  }

  mutating func writeSlot(_ position: UInt64, _ effects: inout Effects<Message>) {
    confirmed = position
    effects.note("\(id) sets the replication slot to LSN \(position)\(about: Subject.slot)")
    let home: [Int64] = slotHome.map { [Int64($0.server.denseIndex)] } ?? []
    let slot = DatabaseRow(ReplicatedDatabase.slotKey, values: [Int64(position)] + home)
    session.act(&effects) { $0.commit(DatabaseTransaction(writes: [slot]), &$1) }
  }
}

/// How far a connector has come.
struct ConnectorProgress: Equatable, Sendable {
  /// Where the stream resumes; nil if a snapshot must come first.
  var offset: ChangeStream.Offset?
  /// The first key of the next chunk, during an incremental snapshot.
  var nextChunk: UInt64?
}

extension ConnectorProgress: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(offset, nextChunk)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    offset = try reader.readOptional(ChangeStream.Offset.self)
    nextChunk = try reader.readOptional(UInt64.self)
  }
}

extension PipelineConfiguration {
  /// Routes events: a row to the partition of its key, a snapshot marker to every partition.
  func records(
    of events: [ChangeEvent], by node: NodeID, _ effects: inout Effects<PipelineMessage>
  ) -> [TopicRecord] {
    var records: [TopicRecord] = []
    for event in events {
      guard event.kind != .begin, event.kind != .end else {
        effects.note("\(node) publishes \(event.words)")
        records += (0..<log.partitionCount).map(event.record)
        continue
      }
      let isByEvent = event.kind == .change && defects.contains(.crossPartitionOrder)
      let target = partition(of: isByEvent ? event.row.version : event.row.key)
      effects.note("\(node) publishes \(event.words) to partition \(target)")
      records += event.records(in: target)
    }
    return records
  }
}

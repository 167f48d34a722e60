import Determinism
import LogBroker
import ProtocolKit

/// An instance of the schema registry, which has no journal: after a restart it replays the `_schemas` partition.
///
/// Lookups are answered from what it has read. A registration writes a barrier, is checked once the barrier has
/// been read back, and is answered once its own record has.
struct Registry: StateMachine {
  typealias Message = EvolutionMessage
  typealias Configuration = EvolutionConfiguration

  enum Timer: UInt64, Sendable {
    /// Time to fetch, and to retry a write.
    case poll = 1
  }

  /// How far the first request in the queue has come.
  private enum Stage: Sendable {
    case idle
    case catchingUp(Barrier)
    case writing(SchemaVersion)
  }

  private let id: NodeID
  private let configuration: Configuration
  private let check: CompatibilityCheck
  private var store: SchemaStore
  private var reader: Embedded<LogLink<LogReader, EvolutionMessage>>
  private var writer: Embedded<LogLink<LogWriter, EvolutionMessage>>
  private var barriers: RequestCounter
  private var queue: [Registration] = []
  private var stage: Stage = .idle
  /// Its latest write, until it has read it back.
  private var unread: SchemaLogEntry?
  private var nextOffset: UInt64 = 0
  /// Whether it has read back a write of this life.
  private var hasCaughtUp: Bool = false

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration)
    let (log, defects) = (configuration.log, configuration.defects)
    check = CompatibilityCheck(mode: configuration.registry.compatibility, defects: defects)
    store = SchemaStore(topicCount: configuration.registry.topicCount, defects: defects)
    let source = LogReader.Configuration(of: log, partition: Topic.schemasPartition)
    reader = Embedded(LogReader(id: id, configuration: source, recovery: recovery))
    writer = Embedded(LogWriter(id: id, configuration: log, recovery: recovery))
    barriers = RequestCounter(incarnation: recovery.incarnation)
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.note("\(id) starts with no schemas and reads _schemas from offset 0")
    timerFired(.poll, &effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    effects.setTimer(timer, after: configuration.registry.pollInterval)
    reader.act(&effects) { $0.poll(&$1) }
    if writer.inner.isBusy { writer.act(&effects) { $0.retry(&$1) } }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    switch message {
    case .log:
      try reader.receive(message, from: sender, &effects)
      try writer.receive(message, from: sender, &effects)
      read(&effects)
    case .lookUp(let query): effects.send(.found(query, store.answer(to: query)), to: sender)
    case .register(let request):
      guard !queue.contains(where: { $0.client == sender && $0.id == request.id })
      else { return }
      queue.append(request)
    case .found, .registered, .refused: preconditionFailure("an instance asks no other")
    }
    advance(&effects)
  }

  private mutating func read(_ effects: inout Effects<Message>) {
    let items = reader.act(&effects) { reader, _ in reader.takeRecords() }
    for item in items {
      var bytes = ByteReader(item.record.value)
      guard let entry = try? SchemaLogEntry(from: &bytes) else {
        preconditionFailure("only the registry writes to _schemas")
      }
      let isOvertaken = effects.isNarrated && !store.isCurrent(entry.barrier)
      let isApplied = store.apply(entry)
      if let version = entry.registration {
        effects.note(
          """
          \(id) \(isApplied ? "applies" : "ignores") \(version), ID \(version.id), written by \
          \(entry.barrier.instance)\(isOvertaken ? "; another write has overtaken its compatibility check" : "")
          """)
      }
      nextOffset = item.next.offset
      if entry == unread { (unread, hasCaughtUp) = (nil, true) }
    }
    if !items.isEmpty { reader.act(&effects) { $0.poll(&$1) } }
  }

  private mutating func advance(_ effects: inout Effects<Message>) {
    while let request = queue.first, !writer.inner.isBusy {
      switch stage {
      case .idle:
        let barrier = Barrier(instance: id, number: barriers.next())
        stage = .catchingUp(barrier)
        write(SchemaLogEntry(barrier: barrier), &effects)
      case .catchingUp(let barrier):
        let isHasty = configuration.defects.contains(.staleAfterRestart) && !hasCaughtUp
        guard unread == nil || isHasty else { return }
        decide(request, behind: barrier, &effects)
      case .writing(let version):
        guard unread == nil else { return }
        conclude(request, writtenAs: version, &effects)
      }
    }
  }

  private mutating func decide(
    _ request: Registration, behind barrier: Barrier, _ effects: inout Effects<Message>
  ) {
    let (topic, schema) = (request.topic, request.schema)
    if let known = store.version(of: topic, with: schema) {
      return answer(.registered(request.id, known), &effects)
    }
    let (versions, next) = (store.versions(of: topic), store.next(of: topic, with: schema))
    if let objection = check.objection(to: schema, after: versions) {
      effects.mark("schema-refused")
      effects.note("\(basis(among: versions)) and refuses \(request): \(objection)")
      return answer(.refused(request.id, reason: objection), &effects)
    }
    effects.note(
      "\(basis(among: versions)) and writes \(request) as \(next) with ID \(next.id): \(schema)")
    stage = .writing(next)
    write(SchemaLogEntry(barrier: barrier, registration: next), &effects)
  }

  /// What a decision rests on, for notes.
  private func basis(among versions: [SchemaVersion]) -> Sentence {
    let numbers = check.compared(among: versions).map { "v\($0.number)" }
    let compared = numbers.isEmpty ? "no version" : Sentence.list(numbers)
    let barrier = unread == nil ? "" : " and not yet at its own barrier"
    return """
      \(id), at offset \(nextOffset) of _schemas\(barrier), checks \(check.mode.rawValue) \
      compatibility against \(compared)
      """
  }

  private mutating func conclude(
    _ request: Registration, writtenAs version: SchemaVersion, _ effects: inout Effects<Message>
  ) {
    guard let registered = store.version(of: request.topic, with: request.schema) else {
      effects.mark("registration-fenced")
      effects.note("\(id) reads another registration before its \(version) and starts over")
      stage = .idle
      return
    }
    effects.mark("schema-registered")
    effects.note("\(id) confirms \(request) as \(registered)")
    answer(.registered(request.id, registered), &effects)
  }

  private mutating func answer(_ message: Message, _ effects: inout Effects<Message>) {
    effects.send(message, to: queue.removeFirst().client)
    stage = .idle
  }

  private mutating func write(_ entry: SchemaLogEntry, _ effects: inout Effects<Message>) {
    unread = entry
    _ = writer.act(&effects) { $0.write([entry.record], &$1) }
  }
}

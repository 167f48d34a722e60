import Determinism
import LogBroker
import ProtocolKit

/// An application that writes random rows in the schema of its release.
struct RecordProducer: StateMachine {
  typealias Message = EvolutionMessage
  typealias Configuration = EvolutionConfiguration

  enum Timer: UInt64, Sendable {
    /// Time to retry writes and lookups.
    case retry = 1
    /// Time for the next batch.
    case think
  }

  private let id: NodeID
  private let configuration: Configuration
  private let release: Int
  private let life: Int
  private var schemas: SchemaCache
  private var writer: Embedded<LogLink<LogWriter, EvolutionMessage>>
  private var count: UInt64 = 0

  private var options: ApplicationOptions { configuration.applications }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) {
    (self.id, self.configuration) = (id, configuration)
    (release, life) = (recovery.version, recovery.incarnation)
    schemas = SchemaCache(configuration, release: release)
    writer = Embedded(LogWriter(id: id, configuration: configuration.log, recovery: recovery))
  }

  mutating func start(_ effects: inout Effects<Message>) {
    effects.observe(.started(release: release))
    timerFired(.retry, &effects)
    timerFired(.think, &effects)
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) {
    schemas.hear(message)
    try writer.receive(message, from: sender, &effects)
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    switch timer {
    case .retry:
      effects.setTimer(timer, after: options.pollInterval)
      schemas.retry(&effects)
      if writer.inner.isBusy { writer.act(&effects) { $0.retry(&$1) } }
    case .think:
      guard effects.now < configuration.changesEnd else { return }
      effects.setTimer(timer, between: options.thinkShortest, and: options.thinkLongest)
      if !writer.inner.isBusy { produce(&effects) }
    }
  }

  private mutating func produce(_ effects: inout Effects<Message>) {
    let versions = configuration.registry.topics.compactMap { schemas.ownVersion(of: $0, &effects) }
    guard let version = effects.choose().element(of: versions) else { return }
    var records: [TopicRecord] = []
    for _ in 0...effects.choose().below(UInt64(options.batchSize)) {
      count += 1
      let key = RecordKey(producer: id, life: life, count: count)
      let row = version.schema.row(by: effects.choose())
      effects.observe(.produced(key, topic: version.topic, row: row))
      effects.note("\(id) writes \(key) in \(version.description), ID \(version.id): \(row.text)")
      let bytes = WireRecord(row, schema: version.schema, id: version.id).bytes
      records.append(
        TopicRecord(partition: version.topic.inputPartition, key: key.number, value: bytes))
    }
    _ = writer.act(&effects) { $0.write(records, &$1) }
  }
}

extension Schema {
  /// A random row at revision 1; a quarter of the optional fields have their default.
  fileprivate func row(by draw: Draw) -> Row {
    var row = Row()
    for field in fields {
      let draw = draw.purpose(field.tag)
      let usual = draw.below(4) == 0 ? field.defaultValue : nil
      row[field.name] = usual ?? field.type.value(by: draw.purpose(1))
    }
    row[Self.revision.name] = .integer(1)
    return row
  }
}

extension FieldType {
  /// A random value: mostly a small one, and sometimes a limit of the type.
  func value(by draw: Draw) -> FieldValue {
    let small = Int64(draw.purpose(1).below(200))
    let isLimit = draw.below(8) == 0
    switch self {
    case .uint32: return .integer(isLimit ? Int64(UInt32.max) : small)
    case .sint64: return .integer(isLimit ? (small < 100 ? .min : .max) : small - 100)
    case .string: return .text(isLimit ? "" : "s\(small)")
    }
  }
}

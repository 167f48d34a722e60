import Determinism
import LogBroker
import ProtocolKit

/// A lookup in the subject of a topic.
struct SchemaQuery: Hashable, Sendable, Visitable, CustomStringConvertible {
  enum Key: Hashable, Sendable {
    case latest
    case version(Int)
    case id(SchemaID)
  }

  let topic: Topic
  let key: Key

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(topic)
    switch key {
    case .latest: visitor.visit(case: 1)
    case .version(let number): visitor.visit(case: 2, number)
    case .id(let id): visitor.visit(case: 3, id)
    }
  }

  var description: String {
    switch key {
    case .latest: "the latest version of \(topic)"
    case .version(let number): "version \(number) of \(topic)"
    case .id(let id): "schema ID \(id) of \(topic)"
    }
  }
}

/// A request to add a schema to a subject; retries keep the ID.
struct Registration: Sendable, Visitable, SentenceSubject {
  let client: NodeID
  let id: RequestID
  let topic: Topic
  let schema: Schema

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(client, id, topic, schema)
  }

  var description: String { "proposal \(client)/\(id.number >> 32)/\(id.number & 0xffff_ffff)" }
  var subject: Subject { Subject("proposal", name: self) }
}

/// The key of a record, unique in a run: its producer, that producer's life, and a count.
struct RecordKey: WrappedNumber, SentenceSubject {
  let number: UInt64

  init(_ number: UInt64) { self.number = number }

  init(producer: NodeID, life: Int, count: UInt64) {
    number = UInt64(producer.index) << 52 | UInt64(life) << 32 | count
  }

  var description: String {
    "record \(NodeID(Int(number >> 52)))/\(number >> 32 & 0xf_ffff)/\(number & 0xffff_ffff)"
  }

  var subject: Subject { Subject("record key", name: self) }
}

/// What travels between the registry, its clients and the log.
enum EvolutionMessage: LogHostMessage {
  /// What nodes tell the rules.
  enum Observation: Sendable, LogCarrier {
    case log(ReplicatedLog.Message.Observation)
    /// A producer, consumer or rewriter starts.
    case started(release: Int)
    /// A producer hands a row to its serializer.
    case produced(RecordKey, topic: Topic, row: Row)
    /// A deserializer hands a row, or an error, to its application.
    case consumed(partition: Int, offset: UInt64, result: Result<Row, Unreadable>)
    /// A consumer has appended its next offset in each partition to its journal.
    case stored(offsets: SortedMap<Int, UInt64>, at: JournalPosition)

    var log: ReplicatedLog.Message.Observation? {
      if case .log(let deed) = self { deed } else { nil }
    }
  }

  case log(ReplicatedLog.Message)
  case lookUp(SchemaQuery)
  /// Nil if the instance has not read such a version.
  indirect case found(SchemaQuery, SchemaVersion?)
  indirect case register(Registration)
  indirect case registered(RequestID, SchemaVersion)
  case refused(RequestID, reason: String)

  var log: ReplicatedLog.Message? { if case .log(let message) = self { message } else { nil } }

  var wireSize: Int { if case .log(let message) = self { message.wireSize } else { 128 } }

  var description: String {
    switch self {
    case .log(let message): message.description
    case .lookUp(let query): "look up \(query)"
    case .found(let query, let version?): "\(query) is \(version) with ID \(version.id)"
    case .found(let query, nil): "\(query) is not found"
    case .register(let request): "register \(request) in \(request.topic)"
    case .registered(_, let version): "registered as \(version) with ID \(version.id)"
    case .refused(_, let reason): "refused: \(reason)"
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .log(let message): visitor.visit(case: 1, message)
    case .lookUp(let query): visitor.visit(case: 2, query)
    case .found(let query, let version): visitor.visit(case: 3, query, version)
    case .register(let request): visitor.visit(case: 4, request)
    case .registered(let id, let version): visitor.visit(case: 5, id, version)
    case .refused(let id, let reason):
      visitor.visit(case: 6, id)
      visitor.visit(reason)
    }
  }
}

import Determinism
import LogBroker
import ProtocolKit

/// Names one no-op record; an instance that has read its own has read everything that was committed before.
struct Barrier: Hashable, Sendable {
  let instance: NodeID
  /// Unique over all lives of the instance.
  let number: RequestID
}

/// A record of the `_schemas` partition.
struct SchemaLogEntry: Hashable, Sendable {
  let barrier: Barrier
  /// The version that was checked behind the barrier; nil in the barrier's own no-op record.
  var registration: SchemaVersion?

  var record: TopicRecord {
    var writer = ByteWriter()
    encode(into: &writer)
    return TopicRecord(partition: Topic.schemasPartition, key: 0, value: writer.bytes)
  }
}

extension SchemaLogEntry: BinaryCodable, Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(barrier.instance, barrier.number, registration)
  }

  init(from reader: inout ByteReader) throws(DecodingFailure) {
    barrier = Barrier(instance: try NodeID(from: &reader), number: try RequestID(from: &reader))
    registration = try reader.readOptional(SchemaVersion.self)
  }
}

/// The registry's state: a fold over a prefix of the `_schemas` partition, the same at every instance.
///
/// A registration takes effect only if none did since its barrier. So its check saw every earlier version, even
/// if another instance, or an earlier life of the same one, was writing at the time.
struct SchemaStore: Sendable {
  private let defects: SchemaEvolutionDefects
  private var subjects: [[SchemaVersion]]
  /// The latest barrier of each instance since the last registration.
  private var barriers: SortedMap<NodeID, RequestID> = SortedMap()
  private var lastID: SchemaID = SchemaID(0)

  init(topicCount: Int, defects: SchemaEvolutionDefects) {
    self.defects = defects
    subjects = Array(repeating: [], count: topicCount)
  }

  func versions(of topic: Topic) -> [SchemaVersion] { subjects[topic.index] }

  func version(of topic: Topic, with schema: Schema) -> SchemaVersion? {
    versions(of: topic).first { $0.schema == schema }
  }

  func answer(to query: SchemaQuery) -> SchemaVersion? {
    let versions = versions(of: query.topic)
    switch query.key {
    case .latest: return versions.last
    case .version(let number): return versions.first { $0.number == number }
    case .id(let id): return versions.first { $0.id == id }
    }
  }

  /// The version that a schema would become; one that another subject has keeps its ID.
  func next(of topic: Topic, with schema: Schema) -> SchemaVersion {
    let known = subjects.joined().first { $0.schema == schema }
    return SchemaVersion(
      topic: topic, number: versions(of: topic).count + 1,
      id: known?.id ?? SchemaID(lastID.number + 1), schema: schema)
  }

  /// Whether no registration has taken effect since a barrier.
  func isCurrent(_ barrier: Barrier) -> Bool { barriers[barrier.instance] == barrier.number }

  /// Returns whether the entry registers a version.
  @discardableResult
  mutating func apply(_ entry: SchemaLogEntry) -> Bool {
    let barrier = entry.barrier
    guard let version = entry.registration else {
      barriers[barrier.instance] = barrier.number
      return false
    }
    guard isCurrent(barrier) || defects.contains(.unfencedWrite) else { return false }
    barriers.removeAll()
    subjects[version.topic.index].append(version)
    lastID = max(lastID, version.id)
    return true
  }
}

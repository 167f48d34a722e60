import Determinism
import ProtocolKit

/// An application's client of the registry; versions never change, so it keeps every answer.
struct SchemaCache: Sendable {
  private let instances: Membership
  private let timeout: Nanoseconds
  private let defects: SchemaEvolutionDefects
  /// The version that the release is built against, in every subject.
  private let ownNumber: Int
  private var own: SortedMap<Topic, SchemaVersion> = SortedMap()
  /// Writers' schemas by topic and `key(of:)`.
  private var writers: [SortedMap<SchemaID, SchemaVersion>]
  private var open: [(query: SchemaQuery, sent: LocalTime)] = []

  init(_ configuration: EvolutionConfiguration, release: Int) {
    (instances, timeout) = (configuration.instances, configuration.applications.lookupTimeout)
    defects = configuration.defects
    ownNumber = min(release, configuration.workload.versions)
    writers = Array(repeating: SortedMap(), count: configuration.registry.topicCount)
  }

  private func key(of id: SchemaID) -> SchemaID {
    defects.contains(.cacheBySubject) ? SchemaID(0) : id
  }

  /// The release's own schema for a topic; nil until the registry has answered.
  mutating func ownVersion(
    of topic: Topic, _ effects: inout Effects<EvolutionMessage>
  ) -> SchemaVersion? {
    if let version = own[topic] { return version }
    ask(SchemaQuery(topic: topic, key: .version(ownNumber)), &effects)
    return nil
  }

  /// The schema that a record names; nil until the registry has answered.
  mutating func version(
    of topic: Topic, with id: SchemaID, _ effects: inout Effects<EvolutionMessage>
  ) -> SchemaVersion? {
    if let version = writers[topic.index][key(of: id)] { return version }
    ask(SchemaQuery(topic: topic, key: .id(id)), &effects)
    return nil
  }

  /// Takes in an answer; "not found" may come from an instance that lags, so the lookup stays open.
  mutating func hear(_ message: EvolutionMessage) {
    guard case .found(let query, let version?) = message,
      let index = open.firstIndex(where: { $0.query == query })
    else { return }
    open.remove(at: index)
    if query.key == .version(ownNumber) { own[query.topic] = version }
    writers[query.topic.index][key(of: version.id)] = version
  }

  /// Repeats the lookups that have timed out, each at a random instance.
  mutating func retry(_ effects: inout Effects<EvolutionMessage>) {
    for index in open.indices where effects.now - open[index].sent >= timeout {
      open[index].sent = effects.now
      effects.send(.lookUp(open[index].query), to: instances.choose(effects.choose()))
    }
  }

  private mutating func ask(_ query: SchemaQuery, _ effects: inout Effects<EvolutionMessage>) {
    guard !open.contains(where: { $0.query == query }) else { return }
    open.append((query, effects.now))
    effects.send(.lookUp(query), to: instances.choose(effects.choose()))
  }
}

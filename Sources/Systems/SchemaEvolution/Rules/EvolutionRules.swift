import Determinism
import LogBroker
import ProtocolKit

/// Feeds the ghosts with what brokers commit, what the registry sends, and what applications mean and get.
struct EvolutionRules: Invariants {
  typealias Machine = EvolutionCluster

  private var committed: CommittedRecords
  private var registry: RegistryGhost
  private var records: RecordGhost

  static var rules: [Rule] { RegistryGhost.rules + RecordGhost.rules }
  static var watchesMachines: Bool { false }

  var exercised: [Int] { registry.exercised + records.exercised }
  var caveats: Caveats { registry.caveats + records.caveats }

  init(configuration: Machine.Configuration, nodeCount: Int) {
    let shared = configuration.shared
    committed = CommittedRecords(of: shared.log)
    registry = RegistryGhost(shared.registry)
    let progress = ProgressGhost(
      producers: shared.producers, consumers: shared.consumers, rewriter: shared.rewriter,
      topicCount: shared.registry.topicCount, lastVersion: shared.workload.versions,
      replays: shared.applications.replay == .onUpgrade)
    records = RecordGhost(progress, mode: shared.registry.compatibility)
  }

  mutating func observe(_ machine: Machine, at node: NodeID, synced: JournalPosition) {}

  mutating func observeSend(
    of message: EvolutionMessage, from sender: NodeID, to recipient: NodeID
  ) throws(InvariantViolation) {
    try registry.judge(message, from: sender, to: recipient)
  }

  mutating func observe(
    _ deed: EvolutionMessage.Observation, by node: NodeID
  ) throws(InvariantViolation) {
    switch deed {
    case .log(let deed):
      for (offset, record) in committed.observe(deed, by: node) { try commit(record, at: offset) }
    case .started(let release): records.progress.start(of: node, release: release)
    case .stored(let offsets, let position):
      records.progress.store(offsets, at: position, by: node)
    case .produced(let key, let topic, let row):
      try records.produce(row, key: key, by: node, among: registry.subjects[topic.index])
    case .consumed(let partition, let offset, let result):
      let versions = registry.subjects[Topic(partition: partition).index]
      try records.consume(result, at: offset, of: partition, by: node, among: versions)
    }
  }

  private mutating func commit(_ record: TopicRecord, at offset: UInt64) throws(InvariantViolation)
  {
    guard record.partition == Topic.schemasPartition else {
      let key = RecordKey(record.key)
      return try records.commit(record.value, key: key, at: offset, of: record.partition)
    }
    var reader = ByteReader(record.value)
    guard let entry = try? SchemaLogEntry(from: &reader) else {
      throw RegistryRule.answerInLog.broken(
        "_schemas has a malformed record", detail: "offset \(offset) cannot be decoded")
    }
    try registry.commit(entry)
  }

  mutating func observeCrash(of node: NodeID, journalEnd: JournalPosition) {
    registry.crash(of: node)
    records.progress.crash(of: node, journalEnd: journalEnd)
  }

  mutating func observeDeath(of node: NodeID) { records.progress.dead.append(node) }

  mutating func observeHeal() { records.progress.heal(with: registry.subjects.map(\.count)) }

  mutating func observeEnd() throws(InvariantViolation) { try records.judgeEnd() }
}

public import Determinism
public import ProtocolKit

/// A record that a host writes to the log.
public struct TopicRecord: Hashable, Sendable {
  /// The index of its partition.
  public let partition: Int
  /// Its key.
  public let key: UInt64
  /// Its value, in the host's own encoding; an empty one is a tombstone.
  public let value: [UInt8]

  /// Creates a record.
  public init(partition: Int, key: UInt64, value: [UInt8]) {
    (self.partition, self.key, self.value) = (partition, key, value)
  }

  /// A host's record as the log has it; nil for any other.
  init?(_ record: Record, in partition: PartitionID) {
    switch record.value {
    case .bytes(let value): self.init(partition: partition.place, key: record.key, value: value)
    case nil: self.init(partition: partition.place, key: record.key, value: [])
    default: return nil
    }
  }
}

/// For a host's rules: follows the records that brokers commit, in the order of each partition.
public struct CommittedRecords: Sendable {
  private var logs: SortedMap<PartitionID, CountedLog> = SortedMap()

  /// Creates the ghost of an empty log.
  public init(of configuration: ReplicatedLog.Configuration) {
    for partition in configuration.brokers.events { logs[partition] = CountedLog() }
  }

  /// Takes in an observation, and returns the records that it commits for the first time, with their offsets.
  public mutating func observe(
    _ observation: ReplicatedLog.Message.Observation, by node: NodeID
  ) -> [(offset: UInt64, record: TopicRecord)] {
    commit(observation, by: node).flatMap { $0.batch.records(in: $0.partition) }
  }

  /// The batches that an observation commits for the first time.
  mutating func commit(
    _ observation: ReplicatedLog.Message.Observation, by node: NodeID
  ) -> [(partition: PartitionID, batch: RecordBatch)] {
    let deed: LogObservation = observation.content
    guard case .counts(let partition, let end, _) = deed, logs.contains(key: partition) else {
      logs.follow(deed, by: node)
      return []
    }
    var batches: [(partition: PartitionID, batch: RecordBatch)] = []
    while let batch = logs[existing: partition].next(upTo: end, by: node) {
      batches.append((partition, batch))
    }
    return batches
  }
}

extension Subject {
  /// The place of a host's record, as the brokers' notes about its append and acknowledgement name it.
  public static func record(at offset: UInt64, of partition: Int) -> Subject {
    PartitionID(.events, place: partition).subject(at: Offset(offset))
  }
}

extension RecordBatch {
  /// The records of a host, with their offsets.
  func records(in partition: PartitionID) -> [(offset: UInt64, record: TopicRecord)] {
    records.enumerated().compactMap { place, record in
      TopicRecord(record, in: partition).map { (base.advanced(by: place).number, $0) }
    }
  }
}

extension Record {
  init(_ record: TopicRecord, intent: Int64) {
    self.init(
      key: record.key, intent: intent, value: record.value.isEmpty ? nil : .bytes(record.value))
  }
}

/// What a host encodes in its records.
package protocol TopicValue: SendableMetatype {
  /// A record in words, as the view of a partition shows it.
  static func text(of record: TopicRecord) -> String
}

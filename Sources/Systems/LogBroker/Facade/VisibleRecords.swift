import Determinism
public import ProtocolKit

/// For a host's rules: follows each record from its replication to the marker of its transaction.
public struct VisibleRecords: Sendable {
  /// What has become of a record.
  public enum Fate: Sendable {
    /// It is replicated, and its transaction is open.
    case pending
    /// It is replicated, and belongs to no transaction or to a committed one.
    case visible
    /// Its transaction is aborted.
    case aborted
  }

  /// A record whose fate has changed.
  public typealias Change = (fate: Fate, offset: UInt64, record: TopicRecord)

  private var committed: CommittedRecords
  private var open: SortedMap<PartitionID, SortedMap<ProducerID, [RecordBatch]>> = SortedMap()

  /// Creates the ghost of an empty log.
  public init(of configuration: ReplicatedLog.Configuration) {
    committed = CommittedRecords(of: configuration)
  }

  /// Takes in an observation, and returns what it changes, in the order of the log.
  public mutating func observe(
    _ observation: ReplicatedLog.Message.Observation, by node: NodeID
  ) -> [Change] {
    var changes: [Change] = []
    for (partition, batch) in committed.commit(observation, by: node) {
      var (fate, batches) = (Fate.visible, [batch])
      if let stamp = batch.producer, stamp.transactional != nil {
        if let end = batch.marker {
          fate = end.outcome == .committed ? .visible : .aborted
          batches = open[partition]?[stamp.id].take() ?? []
        } else {
          fate = .pending
          open[partition, default: SortedMap()][stamp.id, default: []].append(batch)
        }
      }
      for batch in batches {
        for (offset, record) in batch.records(in: partition) {
          changes.append((fate, offset, record))
        }
      }
    }
    return changes
  }
}

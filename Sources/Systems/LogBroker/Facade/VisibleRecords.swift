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
  private var timeouts: [(producer: ProducerID, epoch: ProducerEpoch)] = []
  /// The changes of the latest observation that a transaction's timeout has caused.
  package private(set) var timedOut: [(change: Change, transaction: LogTransaction.Handle)] = []

  /// Creates the ghost of an empty log.
  public init(of configuration: ReplicatedLog.Configuration) {
    committed = CommittedRecords(of: configuration)
  }

  /// Takes in an observation, and returns what it changes, in the order of the log.
  public mutating func observe(
    _ observation: ReplicatedLog.Message.Observation, by node: NodeID
  ) -> [Change] {
    var changes: [Change] = []
    if !timedOut.isEmpty { timedOut = [] }
    if case .timedOut(let id, let epoch) = observation.content { timeouts.append((id, epoch)) }
    for (partition, batch) in committed.commit(observation, by: node) {
      var (fate, batches) = (Fate.visible, [batch])
      var expired: LogTransaction.Handle?
      if let stamp = batch.producer, let name = stamp.transactional {
        if let end = batch.marker {
          fate = end.outcome == .committed ? .visible : .aborted
          batches = open[partition]?[stamp.id].take() ?? []
          if fate == .aborted, timeouts.contains(where: { $0 == (stamp.id, end.epoch) }) {
            expired = LogTransaction.Handle(id: name.number, epoch: end.epoch)
          }
        } else {
          fate = .pending
          open[partition, default: SortedMap()][stamp.id, default: []].append(batch)
        }
      }
      for batch in batches {
        for (offset, record) in batch.records(in: partition) {
          changes.append((fate, offset, record))
          if let expired { timedOut.append(((fate, offset, record), expired)) }
        }
      }
    }
    return changes
  }
}

/// For a host's rules: notices when an election that the settings allow has in fact lost committed records.
///
/// From then on offsets are used twice, and `VisibleRecords` does not know what the log has. An unclean election
/// that loses nothing, such as that of a single replica after a crash, does not count.
package struct ElectionLosses: Sendable {
  private struct Partition: Sendable {
    var copies: SortedMap<NodeID, (epochs: EpochCache, end: Offset)> = SortedMap()
    var leader: (node: NodeID, epoch: LeaderEpoch)?
    /// Where the committed records end, and the leader epoch of the last.
    var committed: EpochEnd = EpochEnd(epoch: .zero, end: .zero)

    /// The epoch of the record before an offset in a broker's log; nil if the log is shorter.
    func epoch(before end: Offset, on node: NodeID) -> LeaderEpoch? {
      guard end > .zero else { return .zero }
      guard let copy = copies[node], copy.end >= end else { return nil }
      return copy.epochs.epoch(at: Offset(end.number - 1))
    }

    /// Takes in a deed; returns whether the latest leader is found to lack committed records.
    mutating func observe(_ deed: LogObservation, by node: NodeID) -> Bool {
      switch deed {
      case .opened(_, let epochs, let end, _), .restarted(_, let epochs, let end):
        copies[node] = (epochs, end)
      case .appended(_, let batch):
        copies[node]?.epochs.append(batch.epoch, at: batch.base)
        copies[node]?.end = batch.end
      case .truncated(_, let end):
        copies[node]?.epochs.truncate(to: end)
        copies[node]?.end = end
      case .leads(_, let epoch, _) where epoch >= leader?.epoch ?? .zero:
        leader = (node, epoch)
        return isLeaderLacking
      // A leader that was replaced may go on committing.
      case .counts(_, let end, _) where end > committed.end:
        committed = EpochEnd(epoch: epoch(before: end, on: node) ?? .zero, end: end)
        return isLeaderLacking
      case .leads, .counts: break
      default: preconditionFailure("only deeds about a copy, its leader and its commits come here")
      }
      return false
    }

    private var isLeaderLacking: Bool {
      leader.map { epoch(before: committed.end, on: $0.node) != committed.epoch } ?? false
    }
  }

  /// The settings that allow such a loss; nil if none does.
  private let allowing: String?
  private var partitions: SortedMap<PartitionID, Partition> = SortedMap()
  /// The same settings, once records of any partition are lost, that of transactions included.
  package private(set) var cause: String?

  package init(of configuration: ReplicatedLog.Configuration) {
    let brokers: BrokerConfiguration = configuration.brokers
    let isBoth: Bool = brokers.flush == .inBackground && brokers.uncleanElection == .allowed
    allowing = brokers.electionWaiver.map { isBoth ? $0 + " or unclean_election: \"allowed\"" : $0 }
  }

  package mutating func observe(_ observation: ReplicatedLog.Message.Observation, by node: NodeID) {
    guard allowing != nil, cause == nil else { return }
    let deed: LogObservation = observation.content
    switch deed {
    case .opened(let id, _, _, _), .restarted(let id, _, _), .appended(let id, _),
      .truncated(let id, _), .leads(let id, _, _), .counts(let id, _, _):
      if partitions[id, default: Partition()].observe(deed, by: node) { cause = allowing }
    case .decided, .recovered, .replayed, .changed, .compacted, .rewritten, .adopted, .removed,
      .retained, .acknowledged, .promised, .shown, .read, .viewed, .timedOut, .produce,
      .consumer:
      return
    }
  }
}

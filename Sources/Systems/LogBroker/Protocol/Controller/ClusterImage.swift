import Determinism
import ProtocolKit

/// Who leads what, as the controllers have decided: what brokers go by.
struct ClusterImage: Sendable {
  /// A broker in the latest of its lives that is known.
  struct Broker: Hashable, Sendable {
    let epoch: BrokerEpoch
    /// How often it had been started before.
    let incarnation: Int
    /// The release that it runs.
    let release: UInt64
    /// Whether it must not be relied on: it is silent, or has not heard yet what there is to know.
    var isFenced: Bool
  }

  /// Grows with every change.
  var version: UInt64 = 0
  var brokers = SortedMap<NodeID, Broker>()
  var partitions = SortedMap<PartitionID, PartitionState>()

  /// What has changed since a version: all brokers, and some partitions.
  func changes(since base: UInt64) -> ClusterImage {
    guard base > 0 else { return self }
    var changes = self
    for (partition, state) in partitions where state.changedAt <= base {
      changes.partitions[partition] = nil
    }
    return changes
  }

  /// Goes by another image from now on, in which partitions are left out that are the same.
  mutating func takeOver(_ image: ClusterImage) {
    (version, brokers) = (image.version, image.brokers)
    for (partition, state) in image.partitions { partitions[partition] = state }
  }

  /// Whether a broker lives and may be relied on.
  func isActive(_ node: NodeID) -> Bool { brokers[node]?.isFenced == false }
}

/// Who has a partition, and who leads it.
struct PartitionState: Hashable, Sendable {
  /// Everybody who has a copy; the first one is preferred as the leader.
  var replicas: [NodeID]
  var leader: NodeID?
  /// Grows with every change of the leader.
  var epoch = LeaderEpoch.zero
  /// Grows with every change; who wants one names the version that it knows (KIP-497).
  var version: UInt64 = 0
  /// The version of the whole metadata with which it changed last.
  var changedAt: UInt64 = 0
  /// Those who have everything that counts, and without whom nothing more does.
  var inSync: [NodeID] = []
  /// Those who were in sync when nothing more could count, and so have everything, too (KIP-966).
  var eligible: [NodeID] = []
  /// Who led last; it is taken back when no replica is left that is known to have everything.
  var lastLeader: NodeID?
  /// Whether the leader may lack records that had counted.
  var isUnclean = false
  /// Who shall have a copy in the end, while others still have one; nil if no replica comes or goes.
  var target: [NodeID]?
}

extension ClusterImage: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(version, brokers.count)
    for (node, broker) in brokers {
      visitor.visit(node, broker.epoch, broker.incarnation)
      visitor.visit(broker.release, broker.isFenced)
    }
    visitor.visit(partitions.count)
    for (partition, state) in partitions {
      visitor.visit(partition, state)
    }
  }
}

extension PartitionState: Visitable {
  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(replicas, leader)
    visitor.visit(epoch, version, changedAt)
    visitor.visit(inSync, eligible)
    visitor.visit(lastLeader, isUnclean)
    visitor.visit(target ?? [])
  }
}

extension PartitionState {
  /// Who leads and who is in sync, in words.
  var inWords: Sentence {
    """
    leader \(leader?.description ?? "none"), leader epoch \(epoch.number), ISR \
    \(inSync.asSet)
    """
  }
}

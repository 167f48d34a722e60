import Determinism
import ProtocolKit

/// Which brokers have a partition.
extension ClusterMetadata {
  /// Lets other brokers have a partition: they get copies first, and then those go that are not wanted any
  /// more (KIP-455).
  mutating func reassign(_ partition: PartitionID, to target: [NodeID], after version: UInt64) {
    guard var state = image.partitions[partition], state.version == version, state.target == nil
    else { return }
    image.version += 1
    state.target = target
    state.replicas = target + state.replicas.filter { !target.contains($0) }
    replace(partition, by: state)
  }

  /// Does without the old replicas as soon as all new ones are in sync.
  func finishReassignment(_ state: inout PartitionState) {
    guard let target = state.target, target.allSatisfy(state.inSync.contains) else { return }
    (state.replicas, state.target) = (target, nil)
    state.inSync.removeAll { !target.contains($0) }
    // The next leader leads in a new epoch: what those who go had said counts no more, should they come back.
    state.leader = nil
  }

  /// What a partition could be moved to: the first of its replicas gives way to a broker that has none.
  func nextTarget(of partition: PartitionID, among brokers: [NodeID]) -> [NodeID]? {
    guard let state = image.partitions[partition], state.target == nil, state.leader != nil,
      let heir = brokers.first(where: { image.isActive($0) && !state.replicas.contains($0) })
    else { return nil }
    return state.replicas.dropFirst() + [heir]
  }
}

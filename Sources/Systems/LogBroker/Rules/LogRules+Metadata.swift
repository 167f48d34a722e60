import Determinism
import ProtocolKit

/// What controllers may decide, and what brokers make of it.
extension LogRules {
  /// Judges the metadata that a node has put together, if it is of the latest version.
  mutating func judge(adopted image: ClusterImage, by node: NodeID) throws(InvariantViolation) {
    guard image.version == cluster.version else { return }
    let stale =
      image.partitions == cluster.partitions
      ? nil : cluster.partitions.keys.first { image.partitions[$0] != cluster.partitions[$0] }
    try require(
      .metadataAgrees,
      that: stale == nil && image.brokers.values.elementsEqual(cluster.brokers.values),
      otherwise: "two nodes have different metadata at one version",
      detail: """
        \(node) has another state of \(stale?.description ?? "the brokers") at version \
        \(image.version) than the controllers decided
        """)
  }

  /// Judges every partition after a decision.
  mutating func judgeMetadata(after earlier: ClusterImage) throws(InvariantViolation) {
    for (partition, state) in cluster.partitions {
      var flaw = flaw(of: state)
      // A controller may apply several decisions in one step.
      if cluster.version == earlier.version + 1, let old = earlier.partitions[partition] {
        flaw = flaw ?? self.flaw(ofChanging: old, to: state, after: earlier)
      }
      try enforce(
        .electedWithCause, that: flaw == nil, otherwise: flaw ?? "",
        detail: "\(partition) has \(state.inWords): \(flaw ?? "")")
    }
  }

  private func flaw(of state: PartitionState) -> String? {
    let heirs = state.inSync + state.eligible
    if !heirs.allSatisfy(state.replicas.contains) {
      return "a broker that is no replica may be elected"
    }
    if state.replicas.count < configuration.replicationFactor {
      return "a partition has too few replicas"
    }
    guard let leader = state.leader else {
      return heirs.contains(where: cluster.isActive) ? "a live candidate is not elected" : nil
    }
    if !state.inSync.contains(leader) { return "a leader is not in its ISR" }
    return cluster.isActive(leader) ? nil : "a fenced broker leads"
  }

  private func flaw(
    ofChanging old: PartitionState, to state: PartitionState, after earlier: ClusterImage
  ) -> String? {
    let isElection = state.epoch != old.epoch
    if state.epoch < old.epoch || !isElection && state.leader != nil && state.leader != old.leader {
      return "a new leader has no new epoch"
    }
    if state.version <= old.version, state != old { return "a change has no new version" }
    let heirs = old.inSync + old.eligible
    if isElection, state.isUnclean {
      if heirs.contains(where: cluster.isActive) {
        return "an election is unclean although a complete replica is live"
      }
      let waiting = heirs.filter { cluster.brokers[$0]?.epoch == earlier.brokers[$0]?.epoch }
      if configuration.uncleanElection != .allowed, !counts.waives(.electedWithCause),
        !waiting.isEmpty
      {
        return "an election is unclean although a complete replica may return"
      }
    }
    guard !old.replicas.allSatisfy(state.replicas.contains) else { return nil }
    let isMoved = state.replicas == old.target && state.replicas.allSatisfy(state.inSync.contains)
    return isMoved ? nil : "a replica leaves before its successors are in sync"
  }
}

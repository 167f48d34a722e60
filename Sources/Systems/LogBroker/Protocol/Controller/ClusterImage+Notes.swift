import Determinism
import ProtocolKit

extension ClusterImage {
  /// What the controller did to get here from an earlier image, each without its grammatical subject.
  func notes(since earlier: ClusterImage) -> [Sentence] {
    var notes: [Sentence] = []
    for (node, broker) in brokers {
      guard let known = earlier.brokers[node] else { continue }
      if known.epoch != broker.epoch {
        notes.append(
          """
          registers the restarted \(node) with broker epoch \
          \(broker.epoch.number)\(seats(of: node))
          """)
      } else if broker.isFenced, !known.isFenced {
        notes.append("fences \(node)\(seats(of: node))")
      }
    }
    for (partition, state) in partitions {
      guard let known = earlier.partitions[partition],
        let note = note(of: partition, from: known, to: state)
      else { continue }
      notes.append(note)
    }
    return notes
  }

  /// The ISRs that still list a broker; empty if none does.
  private func seats(of node: NodeID) -> Sentence {
    let held = partitions.filter { $0.value.inSync.contains(node) }.map(\.key)
    guard !held.isEmpty else { return "" }
    return Sentence(", and keeps it in the ISR of \(held.inWords)", about: held.map(\.subject))
  }

  private func note(of partition: PartitionID, from old: PartitionState, to new: PartitionState)
    -> Sentence?
  {
    let eligible = new.eligible.isEmpty ? "" : ", eligible leader replicas \(new.eligible.asSet)"
    if let leader = new.leader, new.epoch != old.epoch {
      let kind = new.isUnclean ? " in an unclean election" : ""
      return """
        elects \(leader) leader of \(partition) for epoch \(new.epoch)\(kind): ISR \
        \(new.inSync.asSet), before that \(old.inSync.asSet)\(eligible)
        """
    }
    guard new.inSync != old.inSync else { return nil }
    let added = new.inSync.filter { !old.inSync.contains($0) }.map { node in
      "; \(node) is registered with broker epoch \(brokers[node]?.epoch.number ?? 0)"
    }
    return """
      changes the ISR of \(partition) from \(old.inSync.asSet) to \
      \(new.inSync.asSet)\(eligible)\(added.joined())
      """
  }
}

import Consensus
import Determinism
import ProtocolKit

extension Controller: StateViewProvider {
  /// The metadata that it has applied, above its Raft log.
  var stateView: StateView {
    let raft = embedded.inner.stateView
    let fenced = image.brokers.filter { $0.value.isFenced }.map { $0.key.description }
    let partitions = image.partitions.map { partition, state -> StateView.Fact in
      let leader = state.leader?.description ?? "none"
      return ("\(partition)", "leader \(leader), epoch \(state.epoch), \(state.inSyncText)")
    }
    let facts: [StateView.Fact] = [
      ("metadata version", "\(image.version)"),
      ("fenced", fenced.isEmpty ? "none" : fenced.joined(separator: " ")),
    ]
    return StateView(
      role: isLeading ? "active controller" : "standby controller", facts: facts + partitions,
      logs: raft.logs)
  }
}

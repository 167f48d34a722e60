import Determinism
import ProtocolKit

/// Notices a batch that takes longer than `poll_interval` without any fault.
///
/// Its consumer leaves the group, loses its commit and polls the batch again, so Kafka cannot settle either.
struct SlowBatchAudit {
  private enum Stage { case polled, overdue }

  var isHealed: Bool = false
  /// Whether a consumer was overdue with a batch that it polled after the heal, and came back: it was not stuck.
  private(set) var hasSlowBatch: Bool = false
  private var stages: SortedMap<NodeID, Stage> = SortedMap()

  mutating func observe(_ deed: ConsumerDeed, by node: NodeID) {
    guard isHealed else { return }
    switch deed {
    case .polls: if stages[node] == nil { stages[node] = .polled }
    case .exceedsPollInterval: if stages[node] == .polled { stages[node] = .overdue }
    case .enters: if stages[node] == .overdue { hasSlowBatch = true }
    case .claims, .begins, .resets, .skips, .misses, .committed, .tookEffect, .expelled: break
    }
  }
}

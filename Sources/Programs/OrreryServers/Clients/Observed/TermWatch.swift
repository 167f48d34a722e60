import Determinism
import ProtocolKit
import Simulation

/// Notices a candidate that takes office with a fencing token below one that another has already used.
///
/// `clients.overlap` excuses leaving office late, since a leader learns late that its lease is gone. It does not excuse
/// taking office, unless a fault may have held up the news of the election.
final class TermWatch {
  /// Each stale term, and whether no fault can account for it.
  private(set) var warnings: [(warning: RunWarning, isStrong: Bool)] = []
  private var tokens: SortedMap<NodeID, Int64> = SortedMap()
  private var highest: (token: Int64, node: NodeID)?
  private var isDelaying: Bool = false
  /// When a delaying fault was last in effect.
  private var lastDelay: Instant?

  func follow(_ state: ChaosState) {
    let isActive: Bool = state.active.contains {
      state.plan.entries[$0].fault.kind.has(.delaysReplies)
    }
    if exchange(&isDelaying, with: isActive) { lastDelay = state.now }
  }

  /// Takes in a report of a leader; one with another token than its last begins a term.
  func note(_ token: Int64, of node: HostedNode, within grace: Nanoseconds, in cluster: Cluster) {
    let isNewTerm: Bool = exchange(&tokens[node.id], with: token) != token
    guard let (newer, holder) = highest, token < newer else { return highest = (token, node.id) }
    let now: Instant = cluster.verdicts.now
    let hasPaused = { (other: HostedNode) -> Bool in
      other.pause.lastEnd > 0
        && now - (.start + Nanoseconds(cluster.localTime(other.pause.lastEnd).nanoseconds)) <= grace
    }
    // A node may be paused between its election and its first report.
    guard isNewTerm, holder != node.id, !hasPaused(node) else { return }
    let isDelayed: Bool =
      isDelaying || lastDelay.map { now - $0 <= Aftermath.longest } == true
      || cluster.nodes.contains(where: hasPaused)
      || cluster.options.hasLossyLinks
    let detail: String =
      "took office with the token \(token) at \((now - Instant.start).rounded), "
      + "although \(holder) had already used \(newer)"
      + (isDelayed ? "; a fault may have held up the reply that elected it" : "")
    warnings.append(
      (
        cluster.warning(
          .staleTerm, about: node, kind: "takes office with a stale token", targets: [],
          detail: detail), !isDelayed
      ))
  }
}

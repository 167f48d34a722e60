import Determinism
package import ProtocolKit

/// The system calls that the supervisor has refused in a run; they may explain a finding.
package struct RefusedCalls: Sendable {
  /// The nodes that made each call.
  private var callers: SortedMap<String, [NodeID]> = SortedMap()

  package init() {}

  package mutating func add(_ call: String, to node: NodeID) {
    if callers[call]?.contains(node) != true { callers[call, default: []].append(node) }
  }

  /// One remark that names the refused calls and ends with `advice`; none if nothing was refused.
  package func remarks(advising advice: String) -> [Remark] {
    guard !callers.isEmpty else { return [] }
    let calls: [String] = callers.map { call, nodes in
      "\(call) (\(nodes.count == 1 ? "\(nodes[0])" : "\(nodes.count) nodes"))"
    }
    let doubt: String =
      "The supervisor refused \(Sentence.list(calls)), which it does not simulate; "
      + "this verdict may be Orrery's fault"
    return [Remark(doubt: doubt, advice: advice)]
  }
}

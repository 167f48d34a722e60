import Determinism
package import ProtocolKit

/// The system calls that the supervisor has refused in a run; they may explain a finding.
package struct RefusedCalls: Sendable {
  package static let opening: String = "The supervisor refused "
  /// What follows the mention of something that is not simulated.
  package static let doubt: String = "this verdict may be Orrery's fault"

  /// The nodes that made each call.
  private var callers: SortedMap<String, [NodeID]> = SortedMap()

  package init() {}

  package mutating func add(_ call: String, to node: NodeID) {
    if callers[call]?.contains(node) != true { callers[call, default: []].append(node) }
  }

  /// One sentence about them; none if nothing was refused.
  package func remarks(ending doubt: String) -> [String] {
    guard !callers.isEmpty else { return [] }
    let calls: [String] = callers.map { call, nodes in
      "\(call) (\(nodes.count == 1 ? "\(nodes[0])" : "\(nodes.count) nodes"))"
    }
    return ["\(Self.opening)\(Sentence.list(calls)), which it does not simulate; \(doubt)"]
  }
}

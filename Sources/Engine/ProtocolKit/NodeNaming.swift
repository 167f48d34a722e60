/// What the nodes of a cluster are called.
package enum NodeNaming: Hashable, Sendable {
  /// `n1`, `n2` and so on.
  case numbered
  /// `client`, `service`, then `n0`, `n1` and so on: the names that Maelstrom's programs use and log.
  case maelstrom

  /// The naming by which nodes describe themselves; it changes words, never a run.
  ///
  /// A command sets it before it works on a scenario, while no other thread runs one.
  package nonisolated(unsafe) static var current: NodeNaming = .numbered

  /// The name of a node.
  package func name(of node: NodeID) -> String {
    guard self == .maelstrom else { return "n\(node.index + 1)" }
    return node.index < 2 ? ["client", "service"][node.denseIndex] : "n\(node.index - 2)"
  }
}

import ProtocolKit

/// A host name moves to another node.
struct NameMoveFault: HostFaultType {
  static let name: String = "name-move"
  static let key: UInt64 = 66
  static let evidence: HostEffect = .movedNamesResolved
  static let layer: FaultLayer = .names
  static let timing: FaultTiming = .atBeginning
  static let keys: [FaultParameter] = [
    .text(
      "name", without: "all names that list the victim",
      meaning: "one of system.options.hostnames")
  ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A host name moves to another node, as in a managed failover.",
    semantics:
      "Each name in system.options.hostnames lists the nodes that it can point at. The name "
      + "moves to the victim; if it points there already, it moves to the next node in that "
      + "list. It stays there after the faults heal. If the name has a promote command, that "
      + "runs on the new node, and its demote command runs on the old one. "
      + "Each node keeps the old address until the TTL of its last answer is over, and open "
      + "connections stay with the old node.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .moveName(values[optional: "name"]) }
  var description: String { "move of a name to \(node)" }
  var predicate: String? { "moves \(values[optional: "name"] ?? "a host name") to another node" }
}

extension FaultKind {
  /// A host name moves to another node.
  public static let nameMove: FaultKind = FaultKind(NameMoveFault.self)
}

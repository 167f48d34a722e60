import ProtocolKit

/// A host name moves to another node.
struct NameMoveFault: HostFaultType {
  static let name: String = "name-move"
  static let key: UInt64 = 66
  static let evidence: HostEffect = .movedNamesResolved
  static let keys: [FaultParameter] = [
    .text(
      "name", without: "each that the node can have", meaning: "one of system.options.hostnames")
  ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A host name moves to another node, as in a managed failover.",
    semantics:
      "The name moves to the victim, or to the next of the name's nodes if the victim has it "
      + "already, and stays there after the faults heal. Its promote and demote commands run. "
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

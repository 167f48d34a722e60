import ProtocolKit

/// One connection is reset.
struct ConnectionResetFault: HostFaultType {
  static let name: String = "connection-reset"
  static let key: UInt64 = 63
  static let evidence: HostEffect = .connectionsReset
  static let layer: FaultLayer = .connections
  static let timing: FaultTiming = .atFirstChance
  static let traits: [FaultTrait] = [.instantMatters]
  static let keys: [FaultParameter] = FaultParameter.connections
  static let guide: FaultGuide = FaultGuide(
    summary:
      "One TCP connection is reset at both ends, as by a proxy or firewall, while both nodes "
      + "keep running.",
    semantics:
      "Data in flight is lost. Other connections and new ones work. If the node has no "
      + "connection to another node, the fault waits for one, at most until the fault ends.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .resetConnection(connections) }
  var description: String { "reset of a connection of \(ends)" }
  var predicate: String? { "resets a connection of \(ends)" }
}

extension FaultKind {
  /// One connection is reset.
  public static let connectionReset: FaultKind = FaultKind(ConnectionResetFault.self)
}

import ProtocolKit

/// One connection is silently dropped.
struct ConnectionDropFault: HostFaultType {
  static let name: String = "connection-drop"
  static let key: UInt64 = 64
  static let evidence: HostEffect = .connectionsDropped
  static let layer: FaultLayer = .connections
  static let timing: FaultTiming = .atFirstChance
  static let traits: [FaultTrait] = [.delaysReplies, .instantMatters, .masksOtherBugs]
  static let keys: [FaultParameter] = FaultParameter.connections
  static let guide: FaultGuide = FaultGuide(
    summary:
      "One TCP connection goes silent in both directions, as when a NAT forgets it.",
    semantics:
      "Neither end is notified, and the connection stays silent after the faults heal: only "
      + "keep-alive, the retransmission timeout or a program's own timeout ends it. Other "
      + "connections and new ones work. If the node has no connection to another node, the fault "
      + "waits for one, at most until the fault ends.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .dropConnection(connections) }
  var description: String { "drop of a connection of \(ends)" }
  var predicate: String? { "silently drops a connection of \(ends)" }
}

extension FaultKind {
  /// One connection is silently dropped.
  public static let connectionDrop: FaultKind = FaultKind(ConnectionDropFault.self)
}

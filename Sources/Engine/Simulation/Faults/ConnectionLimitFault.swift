import Determinism
import ProtocolKit

/// A node takes no further connections.
struct ConnectionLimitFault: HostFaultType {
  static let name: String = "connection-limit"
  static let key: UInt64 = 83
  static let evidence: HostEffect = .connectionsDenied
  static let layer: FaultLayer = .traffic
  static let timing: FaultTiming = .whenMet
  static let traits: [FaultTrait] = [.blocksWork, .hitsNewConnections]
  static let keys: [FaultParameter] = [
    FaultParameter(
      "port", as: .integer(1...65_535), absence: .none("all"), meaning: "the port that is full"),
    FaultParameter(
      "error", as: .name(noun: "error", among: HostFault.Denial.allCases.map(\.rawValue)),
      absence: .none("any"), meaning: "how a new connection fails"),
    .pick,
  ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A node takes no further TCP connections while its open ones work, as at max_connections.",
    semantics:
      "A new connection is accepted and closed, or refused, or gets no answer as with a full "
      + "backlog. The server never sees it. Connections within the node, and those that it makes "
      + "itself, are unaffected.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault {
    let port: Int64? = values[optional: "port"]
    let error: String? = values[optional: "error"]
    let all: [HostFault.Denial] = HostFault.Denial.allCases
    let denial: HostFault.Denial = all.first { $0.rawValue == error } ?? all[Int(pick) % all.count]
    return .exhaust(.connections(port: port.map { UInt16($0) }, denial))
  }
  var description: String { "connection limit at \(node)" }
  var predicate: String? { "lets \(node) take no further connections" }
}

extension FaultKind {
  /// A node takes no further connections.
  public static let connectionLimit: FaultKind = FaultKind(ConnectionLimitFault.self)
}

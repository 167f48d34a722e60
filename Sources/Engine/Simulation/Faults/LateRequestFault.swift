import ProtocolKit

/// A request reaches its server after its own retry.
struct LateRequestFault: HostFaultType {
  static let name: String = "late-request"
  static let key: UInt64 = 88
  static let evidence: HostEffect = .requestsHeld
  static let keys: [FaultParameter] =
    FaultParameter.connections + [
      .text("request", without: "any", meaning: "a text in the request")
    ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A request is held while its client retries, and reaches the server afterwards; this finds "
      + "missing idempotence and fencing.",
    semantics:
      "The victim is the server, the end that accepted the connection. The client's end is reset, "
      + "as by a proxy that gives up. The server reads the request once it has answered the retry "
      + "and up to six further requests of that client, or after 5 s without a retry, or at the "
      + "heal. The fault strikes once, or not at all if no request comes before it ends.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .holdRequest(connections, request: values[optional: "request"]) }
  var description: String { "late request to \(ends)" }
  var predicate: String? { "waits for a request to \(ends), to deliver it late" }
}

extension FaultKind {
  /// A request reaches its server after its own retry.
  public static let lateRequest: FaultKind = FaultKind(LateRequestFault.self)
}

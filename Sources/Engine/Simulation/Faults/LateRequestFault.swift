import ProtocolKit

/// A request reaches its server after its own retry.
struct LateRequestFault: HostFaultType {
  static let name: String = "late-request"
  static let key: UInt64 = 88
  static let evidence: HostEffect = .requestsHeld
  static let layer: FaultLayer = .requests
  static let timing: FaultTiming = .atFirstChance
  static let traits: [FaultTrait] = [.hasSequel]
  static let keys: [FaultParameter] =
    FaultParameter.connections + [
      .text("request", without: "any", meaning: "a text in the request")
    ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A request is held while its client retries, and reaches the server afterwards; this finds "
      + "missing idempotence and fencing.",
    semantics: """
      The victim is the server, the end that accepted the connection. The client's end is reset, \
      as by a proxy that gives up. The held request reaches the server after the server has \
      answered the retry and zero to five further requests of that client; the seed chooses how \
      many. Orrery waits at most 5 s for the retry and 1 s for each further request, and then \
      delivers the held request anyway. It also delivers it when the chaos phase ends. The fault \
      strikes once, or not at all if no request comes before it ends.
      """)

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

import ProtocolKit

/// A request takes effect, and its reply is lost.
struct LostReplyFault: HostFaultType {
  static let name: String = "lost-reply"
  static let key: UInt64 = 65
  static let evidence: HostEffect = .repliesLost
  static let layer: FaultLayer = .requests
  static let timing: FaultTiming = .atFirstChance
  static let keys: [FaultParameter] =
    FaultParameter.connections + [
      .text("request", without: "any", meaning: "a text in the request")
    ]
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A request takes effect, and the connection breaks before the reply arrives; this finds "
      + "unsafe retries.",
    semantics: """
      The victim is the server, the end that accepted the connection. Orrery groups similar \
      requests, mainly by their first words, such as POST /orders. It chooses a group however rare \
      its requests are, so the fault is seldom wasted on a frequent poll or heartbeat. The fault \
      strikes once, or not at all if no request comes before it ends.
      """)

  let node: NodeID
  let values: ParameterValues

  var action: HostFault { .loseReply(connections, request: values[optional: "request"]) }
  var description: String { "lost reply of \(ends)" }
  var predicate: String? { "waits for a reply of \(ends), to lose it" }
}

extension FaultKind {
  /// A request takes effect, and its reply is lost.
  public static let lostReply: FaultKind = FaultKind(LostReplyFault.self)
}

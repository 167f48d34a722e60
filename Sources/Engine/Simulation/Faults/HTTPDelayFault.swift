import Determinism
import ProtocolKit

/// A request takes effect, and its response is late.
struct HTTPDelayFault: HTTPFaultType {
  static let name: String = "http-delay"
  static let key: UInt64 = 85
  static let evidence: HostEffect = .httpDelays
  static let traits: [FaultTrait] = [.delaysReplies, .hasSequel]
  static let keys: [FaultParameter] =
    FaultParameter.httpRequests + [
      FaultParameter(
        "delay", as: .duration, absence: .none("500ms to 130s"),
        meaning: "how long the response is held")
    ]
  static let guide: FaultGuide = FaultGuide(
    summary: "An HTTP request takes effect, and its response is late; this finds bad timeouts.",
    semantics:
      "The connection stays open, and the server's other connections work. A delay may outlast "
      + "its fault, but every response is released when the chaos phase ends.")
  /// One on each side of the usual timeouts: 1, 2, 5, 10, 15, 30, 60 and 120 s.
  private static let usualMilliseconds: [Int64] = [
    35_000, 500, 1_500, 4_000, 7_000, 12_000, 25_000, 70_000, 130_000,
  ]

  let node: NodeID
  let values: ParameterValues

  private var delay: Nanoseconds {
    let given: Nanoseconds? = values[optional: "delay"]
    return given ?? .milliseconds(choose(among: Self.usualMilliseconds, purpose: 0))
  }

  var failure: HostFault.HTTPFailure { .delay(nanoseconds: delay.count) }
  var description: String { "HTTP delay of \(ends)" }
  var predicate: String? { "delays \(responses) by \(delay.rounded)" }
}

extension FaultKind {
  /// An HTTP response is late.
  public static let httpDelay: FaultKind = FaultKind(HTTPDelayFault.self)
}

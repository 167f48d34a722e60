import Determinism
import ProtocolKit

/// A request gets an error status, before or after it has taken effect.
struct HTTPErrorFault: HTTPFaultType {
  static let name: String = "http-error"
  static let key: UInt64 = 84
  static let evidence: HostEffect = .httpErrors
  static let keys: [FaultParameter] =
    FaultParameter.httpRequests + [
      FaultParameter(
        "status", as: .integer(400...599), absence: .none("503, 500 or 429"),
        meaning: "the status code"),
      FaultParameter(
        "when", as: .name(noun: "moment", among: ["before", "after"]),
        absence: .none("\"before\" for a 4xx; the seed chooses for a 5xx"),
        meaning: "whether the error comes before or after the request takes effect"),
      FaultParameter(
        "retry_after", as: .duration,
        absence: .none("1s to 5s or no header, depending on the status"),
        meaning: "the Retry-After header, rounded up to seconds"),
    ]
  static let guide: FaultGuide = FaultGuide(
    summary: "An HTTP request gets an error status, as from a load balancer or a rate limiter.",
    semantics: """
      With when: "before", the server never sees the request. With when: "after", the request \
      takes effect and the error replaces the server's response. If that key is not set, a 4xx \
      status uses "before", and for a 5xx status the seed chooses. If retry_after is not set, a \
      429 gets a Retry-After header of 1 to 5 s, and so does a 503 whose request the server never \
      saw. Other errors get no such header. The error has a short JSON body and the header \
      Orrery-Fault, and closes its connection.
      """)

  let node: NodeID
  let values: ParameterValues

  private var moment: String? { values[optional: "when"] }

  private var status: Int64 {
    let given: Int64? = values[optional: "status"]
    return given ?? choose(among: moment == "after" ? [500, 503] : [503, 500, 429], purpose: 0)
  }

  private var isAfter: Bool {
    moment.map { $0 == "after" } ?? (status >= 500 && choose(among: [false, true], purpose: 1))
  }

  /// The header invites a retry, so a 503 that follows the effect has none.
  private var retryAfter: Int64? {
    if let given: Nanoseconds = values[optional: "retry_after"] {
      return (given.count + 999_999_999) / 1_000_000_000
    }
    guard status == 429 || status == 503 && !isAfter else { return nil }
    return choose(among: [1, 2, 3, 5] as [Int64], purpose: 2)
  }

  var failure: HostFault.HTTPFailure {
    .error(status: Int(status), isAfter: isAfter, retryAfter: retryAfter)
  }
  var description: String { "HTTP \(status) of \(ends)" }
  var predicate: String? {
    "replaces \(responses) with a \(status), \(isAfter ? "after" : "before") the effect"
  }
}

extension FaultKind {
  /// An HTTP request gets an error status.
  public static let httpError: FaultKind = FaultKind(HTTPErrorFault.self)
}

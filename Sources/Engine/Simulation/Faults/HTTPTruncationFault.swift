import ProtocolKit

/// The body of a response is cut short.
struct HTTPTruncationFault: HTTPFaultType {
  static let name: String = "http-truncation"
  static let key: UInt64 = 86
  static let evidence: HostEffect = .httpTruncations
  static let keys: [FaultParameter] = FaultParameter.httpRequests
  static let guide: FaultGuide = FaultGuide(
    summary: "The connection closes in the middle of the body of an HTTP response.",
    semantics:
      "The client gets the status, the headers and a part of the body's first write or chunk. A "
      + "response with neither a length nor chunks gets a Content-Length, so a careful client "
      + "can always notice. A response without a body is not hit.")

  let node: NodeID
  let values: ParameterValues

  var failure: HostFault.HTTPFailure { .truncation }
  var description: String { "HTTP truncation of \(ends)" }
  var predicate: String? { "truncates \(responses)" }
}

extension FaultKind {
  /// The body of an HTTP response is cut short.
  public static let httpTruncation: FaultKind = FaultKind(HTTPTruncationFault.self)
}

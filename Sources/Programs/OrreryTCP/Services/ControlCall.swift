/// A request that a program has made of the control interface, and its answer once there is one.
package final class ControlCall {
  /// Every node has the interface here, in its own stack, so no fault of a link or a connection reaches it.
  static let endpoint: Endpoint = Endpoint(address: 0x7f00_000c, port: 7_700)

  package static var url: String { "http://\(endpoint)" }

  package let request: HTTPRequest
  /// It leaves when its node next runs.
  package var response: HTTPResponse?
  /// Lives as long as the connection.
  weak var exchange: AnyObject?

  init(_ request: HTTPRequest) {
    self.request = request
  }

  /// Whether its program would still get an answer.
  package var isAwaited: Bool { exchange != nil }
}

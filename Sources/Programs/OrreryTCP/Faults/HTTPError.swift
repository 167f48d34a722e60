/// The response that a fault gives in place of a server's.
package struct HTTPError: Hashable, Sendable {
  let status: Int
  /// Whether the server handles the request first.
  let isAfter: Bool
  /// In seconds.
  let retryAfter: Int64?

  package init(status: Int, isAfter: Bool, retryAfter: Int64?) {
    self.status = status
    self.isAfter = isAfter
    self.retryAfter = retryAfter
  }

  private var reason: String {
    switch status {
    case 429: "Too Many Requests"
    case 500: "Internal Server Error"
    case 502: "Bad Gateway"
    case 503: "Service Unavailable"
    case 504: "Gateway Timeout"
    default: "Error"
    }
  }

  var words: String { "a \(status)" + (retryAfter.map { " with Retry-After: \($0)" } ?? "") }

  func bytes(withBody: Bool) -> [UInt8] {
    let body: String = "{\"error\":{\"message\":\"\(reason)\"}}"
    var lines: [String] = [
      "HTTP/1.1 \(status) \(reason)", "Content-Type: application/json",
      "Content-Length: \(body.utf8.count)", "Connection: close", "Orrery-Fault: http-error",
    ]
    if let retryAfter { lines.append("Retry-After: \(retryAfter)") }
    lines += ["", withBody ? body : ""]
    return Array(lines.joined(separator: "\r\n").utf8)
  }
}

/// A request of HTTP/1.1 with its whole body.
package struct HTTPRequest: Sendable {
  package var method: String = ""
  /// The target up to its question mark, and what follows that.
  package var path: String = ""
  package var query: String = ""
  package var body: [UInt8] = []
  /// Whether its connection may carry another request.
  var keepsAlive: Bool = true
}

/// An answer of HTTP/1.1; one that refuses a request can be thrown.
package struct HTTPResponse: Error, Sendable {
  package enum Status: Int, Sendable {
    case ok = 200
    case badRequest = 400
    case notFound = 404
    case methodNotAllowed = 405
    case conflict = 409
    case contentTooLarge = 413
    case unavailable = 503

    fileprivate var reason: String {
      switch self {
      case .ok: "OK"
      case .badRequest: "Bad Request"
      case .notFound: "Not Found"
      case .methodNotAllowed: "Method Not Allowed"
      case .conflict: "Conflict"
      case .contentTooLarge: "Content Too Large"
      case .unavailable: "Service Unavailable"
      }
    }
  }

  /// What tells a client to send the body that it has announced.
  static let goAhead: [UInt8] = Array("HTTP/1.1 100 Continue\r\n\r\n".utf8)

  private let status: Status
  private let type: String
  private let body: [UInt8]
  /// Further lines of its head.
  package var fields: [String] = []

  /// Creates an answer in plain text, which ends in a line break unless it is empty.
  package init(_ status: Status, text: String) {
    self.status = status
    type = "text/plain; charset=utf-8"
    body = Array(text.utf8) + (text.utf8.last ?? 10 == 10 ? [] : [10])
  }

  package init(file: [UInt8]) {
    status = .ok
    type = "application/octet-stream"
    body = file
  }

  package init(json: String) {
    status = .ok
    type = "application/json"
    body = Array(json.utf8) + [10]
  }

  func bytes(answering request: HTTPRequest) -> [UInt8] {
    let head: [String] =
      [
        "HTTP/1.1 \(status.rawValue) \(status.reason)", "Content-Type: \(type)",
        "Content-Length: \(body.count)",
        "Connection: \(request.keepsAlive ? "keep-alive" : "close")",
      ] + fields + ["", ""]
    return Array(head.joined(separator: "\r\n").utf8) + (request.method == "HEAD" ? [] : body)
  }
}

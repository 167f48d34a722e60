/// The error that a reply reports, as its protocol defines errors.
package struct ReplyError: Equatable, Sendable {
  package enum Kind: Sendable {
    /// It tells the client what to send next, or where, as Redis's `MOVED` does.
    case redirection
    /// It is an answer about the request or the data, such as a 404 or a violated constraint.
    case verdict
    /// Any other error; usually the server cannot do the work now.
    case failure
  }

  private static let firstErrorStatus: Int = 400
  private static let tooManyRequests: Int = 429
  private static let firstServerStatus: Int = 500
  /// The class of SQLSTATE for a violated constraint.
  private static let violatedConstraint: String = "23"

  package let kind: Kind
  /// The error's code in a form that stands alone, such as `HTTP 503` or `SQLSTATE 40001`.
  package let name: String
  /// Nil unless the error is a status of HTTP.
  package private(set) var httpStatus: Int?

  init(_ name: String, is kind: Kind) { (self.name, self.kind) = (name, kind) }

  /// Nil unless the status reports an error.
  package init?(httpStatus status: Int) {
    guard status >= Self.firstErrorStatus else { return nil }
    let isFailure: Bool = status >= Self.firstServerStatus || status == Self.tooManyRequests
    self.init("HTTP \(status)", is: isFailure ? .failure : .verdict)
    httpStatus = status
  }

  init(_ name: String, sqlState: String) {
    self.init(name, is: sqlState.hasPrefix(Self.violatedConstraint) ? .verdict : .failure)
  }

  /// Finds the error in the start of a reply of HTTP/1, Redis, MySQL or PostgreSQL, without knowing its connection.
  package init?(startOf reply: ArraySlice<UInt8>) {
    guard
      let error = HTTPDecoder.error(startOf: reply) ?? RESPDecoder.error(startOf: reply)
        ?? MySQLDecoder.error(startOf: reply) ?? PostgresDecoder.error(startOf: reply)
    else { return nil }
    self = error
  }
}

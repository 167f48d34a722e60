package import Histories

/// The error codes that Maelstrom defines; every other code is indefinite.
package enum ErrorCode: Int64 {
  case timeout = 0, nodeNotFound = 1, notSupported = 10, temporarilyUnavailable = 11
  case malformedRequest = 12, crash = 13, abort = 14
  case keyDoesNotExist = 20, keyAlreadyExists = 21, preconditionFailed = 22, transactionConflict =
    30

  /// Whether the request certainly had no effect, and never will.
  package var isDefinite: Bool { self != .timeout && self != .crash }

  /// The body of the reply.
  package func body(_ text: String) -> JSON {
    .body("error", with: [("code", .integer(rawValue)), ("text", .text(text))])
  }
}

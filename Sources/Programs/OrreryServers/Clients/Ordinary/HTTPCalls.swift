import Determinism
import OrreryCapture
import OrreryTCP

/// Tells from the segments that a test program is sent how its calls of HTTP servers end.
struct HTTPCalls {
  enum Reply: Equatable {
    case success
    /// A status of 500 or more, or 429, which HTTP faults send too.
    case serverError(String)
    /// The connection has been refused or reset, or closed without a byte.
    case missing
  }

  /// Whether any status has come; if not, the application may run inside the test program.
  private(set) var hasSeenStatus: Bool = false
  /// Whether the server behind each port that has sent anything speaks HTTP.
  private var isHTTP: SortedMap<UInt16, Bool> = SortedMap()
  /// The connections that have received bytes, by the test program's port, each with the beginning of a status
  /// line whose code is yet to come.
  private var heads: SortedMap<UInt16, [UInt8]> = SortedMap()

  /// Returns the end of a call, if a segment shows one.
  mutating func read(_ segment: Segment) -> Reply? {
    let (own, server): (UInt16, UInt16) = (segment.destination.port, segment.source.port)
    guard !segment.payload.isEmpty else {
      // The retry of a broken request to a database is what the tests are to judge.
      let isCutOff: Bool = segment.kind == .reset || segment.kind == .fin && heads[own] == nil
      return isCutOff && isHTTP[server] != false ? .missing : nil
    }
    let head: [UInt8] =
      (exchange(&heads[own], with: []) ?? []) + segment.payload.prefix(HTTPResponseStart.length)
    switch HTTPResponseStart(head[...]) {
    case .foreign: isHTTP[server] = isHTTP[server] ?? false
    case .incomplete: heads[own] = head
    case .status(let status):
      (hasSeenStatus, isHTTP[server]) = (true, true)
      return ReplyError(httpStatus: status)?.kind == .failure ? .serverError("\(status)") : .success
    }
    return nil
  }
}

import OrreryCapture

/// A connect, a request or a lookup of a program, and what has come of it.
package final class Attempt {
  package enum Target: Equatable, Sendable {
    case server(Endpoint)
    case name(String)
  }

  let target: Target
  let start: Int64
  /// The failures that it has followed without a pause.
  var chain: RetryChain?
  /// The first bytes of each.
  var request: [UInt8] = []
  var reply: [UInt8] = []
  var error: String?
  /// When the last of its answer arrived.
  var end: Int64?
  /// Whether it has been offered for another attempt to follow.
  var isOffered: Bool = false
  /// The node whose request in TLS it probably passes on.
  var asker: Int?

  init(at target: Target, start: Int64, following chain: RetryChain?) {
    self.target = target
    self.start = start
    self.chain = chain
  }

  /// What its repetitions share, whatever IDs and times they carry.
  var shape: String {
    let summary: RequestSummary = LiveRequest(request).summary
    return summary.family + summary.detail
  }
}

/// Failed attempts of which each began as soon as the one before had ended.
///
/// A rate alone cannot tell that from many tasks that each back off, or from one failure for each incoming request.
package struct RetryChain: Sendable {
  private static let storm: (score: Int, span: Int64) = (100, 250_000_000)
  /// What a sign of ordinary work takes from the score, to which each failure adds one.
  private static let penalty: Int = 20
  /// An attempt that takes longer is a pause in itself.
  private static let longestAttempt: Int64 = 100_000_000
  /// A retry may repeat a handshake, a login and the start of a transaction, which all succeed.
  private static let mostPreliminaries: Int = 12

  /// Those of the last failure.
  package private(set) var target: Attempt.Target
  package private(set) var error: String = ""
  package private(set) var failures: Int = 0
  package let start: Int64
  package private(set) var end: Int64
  private var score: Int = 0
  private var successes: Int = 0
  /// That of the last failed request; nil if it got no reply.
  private var shape: String?

  /// The chain after an attempt has ended; nil if there is none any more.
  init?(after attempt: Attempt) {
    self = attempt.chain ?? RetryChain(target: attempt.target, start: attempt.start)
    if let error = attempt.error {
      (target, self.error, end) = (attempt.target, error, attempt.end ?? end)
      shape = attempt.reply.isEmpty ? nil : attempt.shape
      (failures, successes) = (failures + 1, 0)
      score = min(score + 1, 2 * Self.storm.score)
    } else {
      successes += 1
      if successes > Self.mostPreliminaries || isRelieved(by: attempt) { weaken() }
    }
    if (attempt.end ?? attempt.start) - attempt.start > Self.longestAttempt { weaken() }
    guard score > 0 else { return nil }
  }

  private init(target: Attempt.Target, start: Int64) {
    self.target = target
    self.start = start
    end = start
  }

  var isStorm: Bool { score >= Self.storm.score && end - start >= Self.storm.span }

  mutating func weaken() { score -= Self.penalty }

  /// Whether a success is what the failures were after, perhaps from another replica or address.
  private func isRelieved(by attempt: Attempt) -> Bool {
    guard case .server(let failed) = target else { return true }
    guard case .server(let server) = attempt.target else { return false }
    return server.port == failed.port && (shape == nil || shape == attempt.shape)
  }
}

public import Determinism
public import ProtocolKit

/// A timeout that grows when answers keep arriving after it, and shrinks again when they get faster.
///
/// Silence does not lengthen it: a peer that is dead or cut off should be left as quickly as ever.
/// It is public so that Raft stays specialisable (decision 0006).
public struct AdaptiveTimeout: Sendable {
  /// So many late answers in a row mean slow links, and not a pause or a delayed packet.
  private static let tolerance: Int = 4
  private static let remembered: Int = 64

  private let shortest: Nanoseconds
  /// How long to wait for an answer.
  public private(set) var span: Nanoseconds
  /// The attempts since the last answer.
  private var attempts: [(number: UInt64, sentAt: LocalTime)] = []
  private var lateAnswers: Int = 0

  /// Creates a timeout that starts at its lower bound.
  public init(atLeast shortest: Nanoseconds) {
    (self.shortest, span) = (shortest, shortest)
  }

  /// Notes when an attempt is sent.
  public mutating func begin(attempt number: UInt64, at now: LocalTime) {
    if attempts.count == Self.remembered { attempts.removeFirst() }
    attempts.append((number, now))
  }

  /// Measures the answer to an attempt, also to one that was given up.
  public mutating func hear(attempt number: UInt64, at now: LocalTime) {
    guard let attempt = attempts.first(where: { $0.number == number }) else { return }
    // Answers that one stall has held back count as one.
    attempts.removeAll(keepingCapacity: true)
    let latency: Nanoseconds = now - attempt.sentAt
    if latency >= span {
      lateAnswers += 1
      if lateAnswers >= Self.tolerance { span = latency * 2 }
    } else {
      span = max(shortest, min(span, latency * 4))
      if span == shortest { lateAnswers = 0 }
    }
  }
}

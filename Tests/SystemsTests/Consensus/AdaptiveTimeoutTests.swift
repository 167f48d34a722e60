import Determinism
import ProtocolKit
import Testing

@testable import Consensus

/// When a timeout follows the answers, and when it does not.
@Suite struct AdaptiveTimeoutTests {
  /// The timeout of 50 ms after answers that took so many milliseconds each.
  private func span(after latencies: [Int64]) -> Nanoseconds {
    var timeout: AdaptiveTimeout = AdaptiveTimeout(atLeast: .milliseconds(50))
    var now: LocalTime = LocalTime(nanoseconds: 0)
    for (attempt, latency) in latencies.enumerated() {
      timeout.begin(attempt: UInt64(attempt), at: now)
      now = now + .milliseconds(latency)
      timeout.hear(attempt: UInt64(attempt), at: now)
    }
    return timeout.span
  }

  @Test func `it grows after four late answers in a row`() {
    #expect(span(after: [80, 80, 80]) == .milliseconds(50))
    #expect(span(after: [80, 80, 80, 5, 80, 80, 80]) == .milliseconds(50))
    #expect(span(after: [80, 80, 80, 80]) == .milliseconds(160))
    #expect(span(after: [80, 80, 80, 80, 80, 400]) == .milliseconds(800))
  }

  @Test func `it shrinks when answers get faster, but not below where it began`() {
    #expect(span(after: [400, 400, 400, 400, 30]) == .milliseconds(120))
    #expect(span(after: [400, 400, 400, 400, 1, 400]) == .milliseconds(50))
  }

  @Test func `silence and one stall leave it alone`() {
    var timeout: AdaptiveTimeout = AdaptiveTimeout(atLeast: .milliseconds(50))
    for attempt in UInt64(0)..<100 {
      timeout.begin(attempt: attempt, at: LocalTime(nanoseconds: 0))
    }
    for attempt in UInt64(0)..<100 {
      timeout.hear(attempt: attempt, at: LocalTime(nanoseconds: 0) + .seconds(5))
    }
    #expect(timeout.span == .milliseconds(50))
  }
}

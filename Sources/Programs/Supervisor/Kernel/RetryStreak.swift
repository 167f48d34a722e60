#if os(Linux)
import OrreryPlatform
import OrreryTCP

/// The failures that a program has met in quick succession, as a retry loop without a pause does.
///
/// Such a loop may wait for a round trip, or use a new thread for each attempt, so no `ThreadLoad` shows it.
struct RetryStreak {
  /// The errors of an outage; others, such as `EAGAIN` and `ENOENT`, are part of ordinary work.
  private static let errors: [Int32] = [
    ECONNREFUSED, ENETUNREACH, EHOSTUNREACH, EADDRINUSE, ENOSPC, EIO, EMFILE,
  ]
  private static let freeFailures: Int64 = 500
  /// By how much each further failure costs more than the last.
  private static let growth: Int64 = 2_000
  private static let longestGap: Int64 = 5_000_000

  private var failures: Int64 = 0
  private var end: Int64 = 0

  static func counts(_ error: Int) -> Bool { errors.contains { $0 == error } }

  /// Returns what the failure costs.
  mutating func noteFailure(at now: Int64) -> Int64 {
    failures = now > end ? 1 : failures + 1
    let cost: Int64 = min(
      max(0, failures - Self.freeFailures) * Self.growth, ThreadLoad.highestCost)
    end = now + Self.longestGap
    return cost
  }

  /// Time that the loop is charged is no gap between its failures.
  mutating func extend(by time: Int64) { end += time }

  /// Many tasks of one thread that each pause between their attempts are no such loop.
  mutating func notePause() { failures = max(0, failures - 20) }
}

extension SimulatedKernel {
  /// Counts a failed attempt to reach a peer, a name or the disk.
  func noteFailure(of thread: TracedThread) {
    guard !clock.isStopped else { return }
    thread.load.hasFailed = true
    let cost: Int64 = retries.noteFailure(at: clock.now)
    thread.load.owe(cost)
    if cost > 0 { host?.stack.attempts.slowedUntil = clock.now + 3 * cost }
  }
}
#endif

#if os(Linux)
import Determinism
import OrreryPlatform
import OrreryTCP

/// Counts a program's failures in quick succession, and charges virtual time for them so that a retry loop without a
/// pause lets time pass.
///
/// Such a loop may wait for a round trip, or use a new thread for each attempt, so no `ThreadLoad` shows it.
struct RetryStreak {
  /// The errno values that indicate an outage; others, such as `EAGAIN` and `ENOENT`, are part of ordinary work.
  private static let errors: [Int32] = [
    ECONNREFUSED, ENETUNREACH, EHOSTUNREACH, EADDRINUSE, ENOSPC, EIO, EMFILE,
  ]
  /// This many failures in a row cost nothing, so that a burst of failures with a finite cause is not slowed down.
  private static let freeFailures: Int64 = 500
  /// By how much each further failure in a streak costs more virtual time than the last.
  private static let growth: Nanoseconds = .microseconds(2)
  /// A longer time without a failure ends the streak: the program then pauses between its attempts by itself.
  private static let longestGap: Nanoseconds = .milliseconds(5)
  /// How many failures are forgiven each time that a failing thread sleeps until its timeout.
  private static let failuresPerPause: Int64 = 20
  /// The node's `AttemptLog` is told that a thread may be held back for this many times the cost of a failure.
  fileprivate static let slowdownFactor: Int64 = 3

  private var failures: Int64 = 0
  private var end: ProgramInstant = .start

  static func counts(_ error: Int) -> Bool { errors.contains { $0 == error } }

  /// Counts a failure, and returns the virtual time that it costs the failing thread.
  mutating func noteFailure(at now: ProgramInstant) -> Nanoseconds {
    failures = now > end ? 1 : failures + 1
    let cost: Nanoseconds = min(
      Self.growth * max(0, failures - Self.freeFailures), ThreadLoad.highestCost)
    end = now + Self.longestGap
    return cost
  }

  /// Prolongs the streak by time that the retry loop was charged, which must not count as a pause between its failures.
  mutating func extend(by time: Nanoseconds) { end = end + time }

  /// Forgives some failures because a failing thread has slept; tasks that pause between their attempts are no busy
  /// loop.
  mutating func notePause() { failures = max(0, failures - Self.failuresPerPause) }
}

extension SimulatedKernel {
  /// Counts a failed attempt to reach a peer, a name or the disk.
  func noteFailure(of thread: TracedThread) {
    guard !clock.isStopped else { return }
    thread.load.hasFailed = true
    let cost: Nanoseconds = retries.noteFailure(at: clock.now)
    thread.load.owe(cost)
    if cost > .zero {
      host?.stack.attempts.slowedUntil = (clock.now + cost * RetryStreak.slowdownFactor).raw
    }
  }
}
#endif

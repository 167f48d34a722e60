#if os(Linux)
import Determinism
import OrreryPlatform
import OrreryTCP

/// Detects a program's tight retry loops, and charges virtual time for their failed calls so that the clock advances.
///
/// It counts failures in quick succession across all threads. Such a loop may wait for a round trip, or use a new
/// thread for each attempt, so the accounting of single threads in `ThreadLoad` misses it.
struct RetryStreak {
  /// The errno values that indicate an outage; others, such as `EAGAIN` and `ENOENT`, are part of ordinary work.
  private static let errors: [Int32] = [
    ECONNREFUSED, ENETUNREACH, EHOSTUNREACH, EADDRINUSE, ENOSPC, EIO, EMFILE,
  ]
  /// How many failures in a row cost no virtual time, so that a finite burst of failures is not slowed down.
  private static let freeFailures: Int64 = 500
  /// By how much each further failed call of a tight retry loop costs more virtual time than the one before.
  private static let growth: Nanoseconds = .microseconds(2)
  /// The longest time between two failures of one streak; a longer gap means that the program backs off by itself.
  private static let longestGap: Nanoseconds = .milliseconds(5)
  /// How many failures are taken off the count each time that a failing thread sleeps until its timeout.
  private static let failuresPerPause: Int64 = 20
  /// The multiple of a failed call's cost in virtual time for which the supervisor is assumed to delay the failing
  /// thread.
  ///
  /// For that long, the detector of retry storms (`AttemptLog`) accepts longer gaps between the attempts of one retry
  /// loop.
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

  /// Extends the streak by a delay that the supervisor has imposed on the retry loop, so that it does not count as
  /// backoff.
  mutating func extend(by time: Nanoseconds) { end = end + time }

  /// Lowers the count of failures because a failing thread has slept; tasks that back off are not a busy loop.
  mutating func notePause() { failures = max(0, failures - Self.failuresPerPause) }
}

extension SimulatedKernel {
  /// Counts a thread's failed attempt to reach a peer, resolve a name or use the disk, and charges it the resulting
  /// delay.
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

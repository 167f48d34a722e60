import Determinism

/// The restarts of a program under a `RestartPolicy`, since a fault last stopped it.
struct RestartAttempts {
  /// Docker's backoff doubles between these bounds, and begins anew after a run of `stableRun`.
  private static let backoffs: ClosedRange<Int64> = 100_000_000...60_000_000_000
  private static let stableRun: Int64 = 10_000_000_000

  /// Those that count against `max_attempts`.
  private var starts: [Int64] = []
  /// The last attempt, and when it would be without the backoff.
  private var last: (time: Int64, earliest: Int64)?
  private var backoff: Int64 = 0

  /// The time of a restart that no limit counts.
  mutating func time(after exit: Int64, delay: Int64, backsOff: Bool) -> Int64 {
    let wasStable: Bool = last.map { exit - $0.time >= Self.stableRun } ?? true
    backoff =
      wasStable || !backsOff ? Self.backoffs.lowerBound : min(backoff * 2, Self.backoffs.upperBound)
    let time: Int64 = exit + max(delay, backoff)
    last = (time, exit + delay)
    return time
  }

  /// Counts an attempt after an exit, and returns its time; nil if none is left.
  mutating func next(after exit: Int64, under policy: RestartPolicy, backsOff: Bool) -> Int64? {
    guard let most = policy.mostAttempts else {
      return time(after: exit, delay: policy.delay.count, backsOff: backsOff)
    }
    if let window = policy.window { starts.removeAll { exit - $0 >= window.count } }
    guard starts.count < most else { return nil }
    // Without the backoff, attempts would run out in an outage that they outlast in Docker.
    let start: Int64 = time(after: exit, delay: policy.delay.count, backsOff: true)
    starts.append(start)
    return start
  }

  /// Begins anew if the backoff has delayed the last attempt; returns its time, and that without the backoff.
  fileprivate mutating func forgetBackoff() -> (time: Int64, earliest: Int64)? {
    guard let last, last.time > last.earliest else { return nil }
    self = RestartAttempts()
    return last
  }
}

extension HostedNode {
  /// Called at each heal, from which deadlines count; true if its program now starts sooner.
  func endBackoff() -> Bool {
    guard let attempt = restartAttempts.forgetBackoff(), state == .due(at: attempt.time) else {
      return false
    }
    state = .due(at: attempt.earliest)
    return true
  }
}

import Determinism

/// The restarts of a server under its `RestartPolicy`, since a fault last stopped it.
struct RestartAttempts {
  /// Docker's backoff doubles between these bounds, and begins anew after a run of `stableRun`.
  private static let backoffs: ClosedRange<Int64> = 100_000_000...60_000_000_000
  private static let stableRun: Int64 = 10_000_000_000

  private var starts: [Int64] = []
  private var backoff: Int64 = 0

  /// Counts an attempt after an exit, and returns its time; nil if none is left.
  mutating func next(after exit: Int64, under policy: RestartPolicy) -> Int64? {
    guard let most = policy.mostAttempts else { return exit + policy.delay.count }
    // Without the backoff, attempts would run out in an outage that they outlast in Docker.
    let wasStable: Bool = starts.last.map { exit - $0 >= Self.stableRun } ?? true
    backoff = wasStable ? Self.backoffs.lowerBound : min(backoff * 2, Self.backoffs.upperBound)
    if let window = policy.window { starts.removeAll { exit - $0 >= window.count } }
    guard starts.count < most else { return nil }
    starts.append(exit + max(policy.delay.count, backoff))
    return starts.last
  }
}

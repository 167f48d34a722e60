/// The timer by which TCP repeats a SYN, data, or the probe of a closed window, with doubling pauses.
struct RetryTimer {
  /// Linux's `TCP_RTO_MAX`.
  private static let longestPause: Int64 = 120_000_000_000

  /// Since when it waits for the peer.
  let since: Int64
  private(set) var pause: Int64
  private(set) var deadline: Int64
  /// How often it has expired.
  private(set) var count: Int = 0

  init(after first: Int64, at now: Int64) {
    since = now
    pause = min(first, Self.longestPause)
    deadline = now + pause
  }

  /// How long Linux waits in all if it may retry some times, after a first pause.
  static func patience(retries: Int, first: Int64 = RoundTrip.leastTimeout) -> Int64 {
    (0...retries).reduce(0) { $0 + min(first << Int64(min($1, 10)), longestPause) }
  }

  mutating func backOff(at now: Int64) {
    pause = min(2 * pause, Self.longestPause)
    count = count + 1
    deadline = now + pause
  }
}

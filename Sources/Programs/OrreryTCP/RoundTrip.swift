/// What a connection has measured of its round trips, in nanoseconds; all are zero before the first.
struct RoundTrip {
  /// Linux's `TCP_RTO_MIN`.
  static let leastTimeout: Int64 = 200_000_000

  private(set) var latest: Int64 = 0
  private(set) var shortest: Int64 = 0
  private(set) var smoothed: Int64 = 0
  private(set) var variation: Int64 = 0

  /// The retransmission timeout; Linux's minimum applies to the margin, not to the sum.
  var timeout: Int64 { smoothed + max(4 * variation, Self.leastTimeout) }

  /// Takes a sample, with the weights of RFC 6298.
  mutating func add(_ sample: Int64) {
    latest = max(sample, 1_000)
    guard smoothed > 0 else {
      shortest = latest
      smoothed = latest
      variation = latest / 2
      return
    }
    shortest = min(shortest, latest)
    variation += (abs(smoothed - latest) - variation) / 4
    smoothed += (latest - smoothed) / 8
  }
}

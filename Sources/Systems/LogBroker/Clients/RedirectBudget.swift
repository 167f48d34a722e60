/// The number of redirects that a client follows without a pause.
///
/// Two brokers with stale metadata can name each other, and a retried request keeps its ID. So every duplicate of
/// a refusal starts another chase, and the chases multiply unless the client's timer paces them.
struct RedirectBudget: Sendable {
  /// How many redirects a client follows between two retries; an election takes one or two for each partition.
  static let capacity: Int = 8

  private var tokens: Int = capacity

  /// Returns whether a redirect may be followed at once; otherwise it waits for the next retry.
  mutating func spend() -> Bool {
    guard tokens > 0 else { return false }
    tokens -= 1
    return true
  }

  /// Takes note of a retry or a new request, which the client's own pace has caused.
  mutating func refill() { tokens = Self.capacity }
}

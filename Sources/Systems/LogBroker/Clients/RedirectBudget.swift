/// A token bucket for the redirects that a client follows without a pause.
///
/// Two brokers with stale metadata can name each other, and a retried request keeps its ID. So every duplicate of
/// a refusal starts another chase, and the chases multiply unless the client's timer paces them.
struct RedirectBudget: Sendable {
  /// Far more than elections and reassignments take, so that only a chase in a circle is slowed.
  static let usualCapacity: Int = 256
  private static let perRetry: Int = 8

  private let capacity: Int
  private var tokens: Int

  init(capacity: Int = usualCapacity) { (self.capacity, tokens) = (capacity, capacity) }

  /// Returns whether a redirect may be followed at once; otherwise it waits for the next retry.
  mutating func spend() -> Bool {
    guard tokens > 0 else { return false }
    tokens -= 1
    return true
  }

  /// Takes note of a retry or a new request, which the client's own pace has caused.
  mutating func refill() { tokens = min(capacity, tokens + Self.perRetry) }
}
